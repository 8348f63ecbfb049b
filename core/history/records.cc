#include "core/history/records.h"

#include "core/record/codec_impl.h"
#include "core/record/json_impl.h"

namespace konsul::record {

template struct Codec<history::Rule>;
template struct Codec<history::Version>;
template void WriteJson(const history::Rule&, JsonWriter&);
template void WriteJson(const history::Version&, JsonWriter&);
template std::vector<Member> Describe<history::Rule>();
template std::vector<Member> Describe<history::Version>();

}  // namespace konsul::record
