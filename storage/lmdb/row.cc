#include "storage/lmdb/row.h"

#include <algorithm>
#include <cstdint>
#include <cstring>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/state/meta.h"
#include "storage/lmdb/store.h"

namespace konsul::lmdb {
namespace {

// How a stored row ends. The file never leaves its machine, so the order of bytes is the machine's.
struct __attribute__((packed)) End {
  uint32_t sum = 0;
  uint8_t in_parts = 0;
};
// What is stored before it when the value lies in parts, under numbers that follow each other.
struct Parts {
  uint64_t first = 0;
  uint64_t bytes = 0;  // of the value
};
// As much as a small row: two of them, with what belongs to them, fill a page of 4 KiB.
constexpr size_t kPartBytes = state::ReadTxn::kSmallRowBytes;
constexpr size_t kReservedAtOnce = 1 << 20;

void CheckKey(absl::string_view key) {
  KONSUL_CHECK(!key.empty() && key.size() <= state::TableStore::kMaxKeySize, "key of ", key.size(),
               " bytes");
}

// Also over the key: the right value in the wrong place is damage, too.
uint32_t SumOf(absl::string_view key, absl::string_view value) {
  return static_cast<uint32_t>(HashContent(value, HashContent(key)));
}

uint64_t CountOf(const Parts& parts) { return (parts.bytes + kPartBytes - 1) / kPartBytes; }

bool ReadEnd(absl::string_view& stored, End& end) {
  if (stored.size() < sizeof(end)) return false;
  std::memcpy(&end, stored.data() + stored.size() - sizeof(end), sizeof(end));
  stored.remove_suffix(sizeof(end));
  return true;
}

bool ReadParts(absl::string_view stored, Parts& parts) {
  if (stored.size() != sizeof(parts)) return false;
  std::memcpy(&parts, stored.data(), sizeof(parts));
  return true;
}

}  // namespace

int Rows::Put(MDB_txn* txn, state::Table table, absl::string_view key, absl::string_view value,
              unsigned flags) {
  CheckKey(key);
  if ((flags & MDB_APPEND) == 0) {
    if (const int rc = DeleteParts(txn, table, key); rc != 0) return rc;
  }
  End end{.sum = SumOf(key, value)};
  std::string parts;
  if (key.size() + value.size() > state::ReadTxn::kSmallRowBytes) {
    if (const int rc = PutParts(txn, value, parts); rc != 0) return rc;
    end.in_parts = 1;
    value = parts;
  }
  MDB_val k = ToVal(key);
  MDB_val room{value.size() + sizeof(end), nullptr};
  const int rc = mdb_put(txn, DatabaseOf(table), &k, &room, flags | MDB_RESERVE);
  if (rc != 0) return rc;
  char* const bytes = static_cast<char*>(room.mv_data);
  if (!value.empty()) std::memcpy(bytes, value.data(), value.size());
  std::memcpy(bytes + value.size(), &end, sizeof(end));
  return 0;
}

int Rows::PutParts(MDB_txn* txn, absl::string_view value, std::string& stored) const {
  Parts parts{.bytes = value.size()};
  {
    MDB_cursor* raw = nullptr;
    int rc = mdb_cursor_open(txn, databases_[kPartsDatabase], &raw);
    if (rc != 0) return rc;
    const Cursor cursor(raw);
    MDB_val last, unused;
    rc = mdb_cursor_get(raw, &last, &unused, MDB_LAST);
    if (rc == 0) parts.first = state::DecodeU64(FromVal(last)).value_or(0) + 1;
    if (rc != 0 && rc != MDB_NOTFOUND) return rc;
  }
  for (uint64_t i = 0; i < CountOf(parts); ++i) {
    const std::string number = state::EncodeU64(parts.first + i);
    MDB_val k = ToVal(number);
    MDB_val part = ToVal(value.substr(i * kPartBytes, kPartBytes));
    const int rc = mdb_put(txn, databases_[kPartsDatabase], &k, &part, MDB_APPEND);
    if (rc != 0) return rc;
  }
  stored.assign(reinterpret_cast<const char*>(&parts), sizeof(parts));
  return 0;
}

int Rows::DeleteParts(MDB_txn* txn, state::Table table, absl::string_view key) const {
  MDB_stat stat;
  int rc = mdb_stat(txn, databases_[kPartsDatabase], &stat);
  // As a rule there are none at all.
  if (rc != 0 || stat.ms_entries == 0) return rc;
  MDB_val k = ToVal(key);
  MDB_val found;
  rc = mdb_get(txn, DatabaseOf(table), &k, &found);
  if (rc != 0) return rc == MDB_NOTFOUND ? 0 : rc;
  return DeletePartsOf(txn, FromVal(found));
}

int Rows::DeletePartsOf(MDB_txn* txn, absl::string_view stored) const {
  End end;
  Parts parts;
  if (!ReadEnd(stored, end)) return MDB_CORRUPTED;
  if (end.in_parts == 0) return 0;
  if (!ReadParts(stored, parts)) return MDB_CORRUPTED;
  for (uint64_t i = 0; i < CountOf(parts); ++i) {
    const std::string number = state::EncodeU64(parts.first + i);
    MDB_val part = ToVal(number);
    const int rc = mdb_del(txn, databases_[kPartsDatabase], &part, nullptr);
    if (rc != 0) return rc == MDB_NOTFOUND ? MDB_CORRUPTED : rc;
  }
  return 0;
}

int Rows::Delete(MDB_txn* txn, state::Table table, absl::string_view key) {
  CheckKey(key);
  if (const int rc = DeleteParts(txn, table, key); rc != 0) return rc;
  MDB_val k = ToVal(key);
  const int rc = mdb_del(txn, DatabaseOf(table), &k, nullptr);
  return rc == MDB_NOTFOUND ? 0 : rc;
}

int Rows::DeleteRange(MDB_txn* txn, state::Table table, absl::string_view from,
                      absl::string_view to, size_t& left) {
  MDB_cursor* raw = nullptr;
  int rc = mdb_cursor_open(txn, DatabaseOf(table), &raw);
  if (rc != 0) return rc;
  const Cursor cursor(raw);
  MDB_val key = ToVal(from);
  MDB_val found;
  rc = mdb_cursor_get(raw, &key, &found, MDB_SET_RANGE);
  for (; rc == 0 && left > 0 && FromVal(key) < to; --left) {
    rc = DeletePartsOf(txn, FromVal(found));
    if (rc == 0) rc = mdb_cursor_del(raw, 0);
    if (rc == 0) rc = mdb_cursor_get(raw, &key, &found, MDB_NEXT);
  }
  return rc == MDB_NOTFOUND ? 0 : rc;
}

absl::string_view Rows::ValueOf(MDB_txn* txn, absl::string_view key, const MDB_val& found,
                                absl::FunctionRef<std::string&()> make_room) const {
  absl::string_view value = FromVal(found);
  End end;
  if (!ReadEnd(value, end)) store_.Damaged("a row is cut short");
  if (end.in_parts != 0) {
    Parts parts;
    if (!ReadParts(value, parts)) store_.Damaged("a row does not say where its value is");
    std::string& room = make_room();
    room.clear();
    room.reserve(std::min<uint64_t>(parts.bytes, kReservedAtOnce));
    MDB_cursor* raw = nullptr;
    int rc = mdb_cursor_open(txn, databases_[kPartsDatabase], &raw);
    if (rc != 0) store_.Damaged(rc);
    const Cursor cursor(raw);
    const std::string first = state::EncodeU64(parts.first);
    MDB_val number = ToVal(first);
    MDB_val part;
    rc = mdb_cursor_get(raw, &number, &part, MDB_SET_KEY);
    while (rc == 0 && room.size() < parts.bytes) {
      absl::StrAppend(&room, FromVal(part));
      if (room.size() < parts.bytes) rc = mdb_cursor_get(raw, &number, &part, MDB_NEXT);
    }
    if (rc != 0 && rc != MDB_NOTFOUND) store_.Damaged(rc);
    value = room;
  }
  if (end.sum != SumOf(key, value)) store_.Damaged("the checksum of a row is wrong");
  return value;
}

std::optional<absl::string_view> Rows::Get(MDB_txn* txn, state::Table table, absl::string_view key,
                                           LargeValues& large) const {
  CheckKey(key);
  MDB_val wanted = ToVal(key);
  MDB_val found;
  const int rc = mdb_get(txn, DatabaseOf(table), &wanted, &found);
  if (rc == MDB_NOTFOUND) return std::nullopt;
  if (rc != 0) store_.Damaged(rc);
  return ValueOf(txn, key, found, [&]() -> std::string& { return large.Next(); });
}

void Rows::Scan(MDB_txn* txn, state::Table table, absl::string_view from,
                const std::function<bool(absl::string_view, absl::string_view)>& visit) const {
  MDB_cursor* raw = nullptr;
  int rc = mdb_cursor_open(txn, DatabaseOf(table), &raw);
  if (rc != 0) store_.Damaged(rc);
  const Cursor cursor(raw);
  MDB_val key = ToVal(from);
  MDB_val found;
  std::string large;
  const auto room = [&]() -> std::string& { return large; };
  rc = mdb_cursor_get(raw, &key, &found, from.empty() ? MDB_FIRST : MDB_SET_RANGE);
  while (rc == 0 && visit(FromVal(key), ValueOf(txn, FromVal(key), found, room))) {
    rc = mdb_cursor_get(raw, &key, &found, MDB_NEXT);
  }
  if (rc != 0 && rc != MDB_NOTFOUND) store_.Damaged(rc);
}

}  // namespace konsul::lmdb
