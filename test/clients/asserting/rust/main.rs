// Makes one assertion of each kind with the Rust SDK of Antithesis. Its arguments say what else goes wrong.
use antithesis_sdk::prelude::*;
use serde_json::json;

fn main() {
    antithesis_init();
    let has = |word: &str| std::env::args().any(|argument| argument == word);
    assert_sometimes!(true, "a block is full", &json!({}));
    assert_sometimes!(false, "a peer is banned", &json!({}));
    assert_reachable!("the node starts", &json!({}));
    assert_always!(!has("violate"), "the balance is not negative", &json!({ "balance": -3 }));
    if has("violate") {
        assert_unreachable!("the store is corrupt", &json!({}));
    }
    if has("panic") {
        let _ = std::thread::spawn(|| panic!("no such block")).join();
    }
}
