#include <cstdio>
#include <string>
#include <vector>

namespace store {
template <typename T> struct Db {
  [[gnu::noinline]] size_t commit(const std::vector<std::string> &keys) const { return sizeof(T) + keys.size(); }
};
[[gnu::noinline]] void repair() { std::puts("repaired"); }
}  // namespace store

int main(int count, char **words) {
  std::vector<std::string> keys(words, words + count);
  if (store::Db<char>().commit(keys) + store::Db<long>().commit(keys) > 99) store::repair();
}
