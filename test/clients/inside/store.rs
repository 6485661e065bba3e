mod store {
    pub trait Commit {
        fn commit(&self) -> usize;
    }
    pub struct Db<T>(pub T);
    impl<T> Commit for Db<T> {
        #[inline(never)]
        fn commit(&self) -> usize {
            std::mem::size_of::<T>() + std::env::args().count()
        }
    }
    #[inline(never)]
    pub fn repair() {
        println!("repaired");
    }
}

fn main() {
    use store::Commit;
    if store::Db(1u8).commit() + store::Db(1u64).commit() > 99 {
        store::repair();
    }
}
