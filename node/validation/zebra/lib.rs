//! Exports the batch verification of ed25519-zebra to index.ts.

use ed25519_zebra::{Signature, VerificationKeyBytes, batch};
use rand_chacha::{ChaCha20Rng, rand_core::SeedableRng};
use sha2::{Digest, Sha512_256};
use std::cell::RefCell;

thread_local! {
    static INPUT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

/// Where the caller writes `length` bytes. For each signature: the key, the signature, the length of the message in four
/// bytes (little endian), and the message.
#[unsafe(no_mangle)]
pub extern "C" fn input(length: usize) -> *mut u8 {
    INPUT.with_borrow_mut(|input| {
        input.resize(length, 0);
        input.as_mut_ptr()
    })
}

/// True when all signatures of the input are valid under ZIP 215.
#[unsafe(no_mangle)]
pub extern "C" fn verify() -> bool {
    INPUT.with_borrow(|input| {
        // The weights of the batch equation follow from all its signatures, so no signer can know them in advance, and every
        // node and every run gets the same result.
        let weights = ChaCha20Rng::from_seed(Sha512_256::digest(input).into());
        batch_of(input).is_some_and(|batch| batch.verify(weights).is_ok())
    })
}

fn batch_of(mut input: &[u8]) -> Option<batch::Verifier> {
    let mut batch = batch::Verifier::new();
    while !input.is_empty() {
        let (key, rest) = input.split_first_chunk()?;
        let (signature, rest) = rest.split_first_chunk()?;
        let (length, rest) = rest.split_first_chunk()?;
        let (message, rest) = rest.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        batch.queue((VerificationKeyBytes::from(*key), Signature::from_bytes(signature), message));
        input = rest;
    }
    Some(batch)
}
