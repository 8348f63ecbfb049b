# The layout of a saved archive, and which repacked or damaged archives are read (docs/internals/formats/archive.md).
apiVersion: konsul.io/v1alpha1
kind: Experiment
metadata: {name: api-snapshot-archive, labels: {suite: search}}
spec:
  mode: sim
  duration: 1s
  topology: {datacenters: [{name: dc1, servers: 3, agents: 1, clients: 0}]}
  liveness: {require: [leader-per-dc, logs-equal]}
  script: |
    var nl $(hex 0a)
    var block $(times 512 | $(hex 00))
    var end $(block)$(block)
    define upload
      PUT /v1/snapshot?dry-run $(1)
        < $(2)
    end
    define packed
      upload $(gzip $(1)$(end)) | $(2)
    end
    # Sets the three tar members for this meta.json and state.bin.
    define members
      var meta-sum $(sha256 $(1))  meta.json$(nl)
      var state-sum $(sha256 $(2))  state.bin$(nl)
      var M $(tar meta.json | $(1))
      var S $(tar state.bin | $(2))
      var C $(tar SHA256SUMS | $(meta-sum)$(state-sum))
    end

    # A saved archive is a ustar file in uncompressed gzip.
    PUT /v1/kv/a saved
    disturb
    GET /v1/snapshot
      == @Content-Type application/x-gzip
      ~ . meta\.json\x00{91}0000600\x00(0000000\x00){2}([0-7]{11}\x00){2}[0-7]{6}\x00 0\x00{100}ustar\x0000
      let saved .
      let index @X-Consul-Index
      let meta . (\{"Version[^\n]+\n)
      let rest . (KNSLSNAP.*)
    echo $(meta)
      = . {"Version":1001,"Index":$(index),"Configuration":{"Servers":[{"Suffrage":0},{"Suffrage":0},{"Suffrage":0}]}}
      let term /Term
      ~ /ID ^$(term)-$(index)-\d{13}$
      range /ConfigurationIndex 1 $(index)
      let bytes /Size
      let addresses /Configuration/Servers/*/Address
      == /Peers $(base64 $(msgpack $(addresses)))
    var state $(slice 0 | $(bytes) | $(rest))
    members $(meta) | $(state)
    PUT /v1/kv/a later

    # There must be exactly one intact gzip member.
    upload $() | 400 it is empty (at offset 0)
    upload text | 400 does not begin as gzip does
    upload $(saved)x | 400 more behind the end of it, from offset $(size $(saved)) on
    upload $(replace $(saved) | "Peers" | "peers") | 500 gzip: incorrect data check
    upload $(slice 0 | $(add $(size $(saved)) | -1) | $(saved)) | 500 it is cut short.
    upload $(gzip $(M)$(S)$(C)$(block)) | 500 it is cut short.
    upload $(gzip $(M)$(slice 0 | 532 | $(S))) | 500 within state.bin: it is cut short after 20 of the $(bytes) bytes

    # The three files may be in any order, with a directory entry and ./ prefixes.
    packed $(tar ./ | $() | 5)$(tar . | $() | 5)$(C)$(tar ././state.bin | $(state) | $(hex 00))$(M) | 200 "SnapshotIndex":$(index),
    packed $(S)$(C) | 400 holds no meta.json
    packed $(M)$(C) | 400 holds no state.bin
    packed $(M)$(S) | 400 holds no SHA256SUMS
    for twice $(M) | $(S) | $(C)
      packed $(twice)$(twice) | 400 two files with the name
    end
    packed $(tar other | x) | 400 holds a file "other"
    for entry $(tar dir | $() | 5) | $(tar . | x | 5) | $(tar . | $() | 2)
      packed $(entry) | 400 is not a plain file
    end
    for foreign KNSLSNA | KNSLSNAX | $(msgpack {"LastIndeX":1})
      packed $(tar state.bin | $(foreign)) | 400 archive of another program
    end
    packed $(times 512 | x) | 400 no header of a file at byte 0
    packed $(M)$(block)$(S) | 500 zeros between two files, at byte $(add $(size $(M)) | 512)
    packed $(replace $(M) | meta.json | beta.json) | 500 wrong checksum
    packed $(M)$(S)$(C)$(end)x | 400 more behind the end of the tar
    packed $(M)$(S)$(C)$(times 1048576 | $(hex 00)) | 200
    packed $(M)$(S)$(C)$(times 1048577 | $(hex 00)) | 400 more behind the end of the tar
    packed $(slice 0 | 512 | $(tar meta.json | $(times 1048576 | x))) | 500 within meta.json: it is cut short
    packed $(slice 0 | 512 | $(tar meta.json | $(times 1048577 | x))) | 400 at most 1048576 are read

    # Header fields of a state.bin with eight bytes: SIZE | CHECKSUM | MAGIC | PREFIX | RESULT. A valid header gets as far as the content.
    define header
      var fields state.bin$(slice 0 | 115 | $(block))$(1)$(slice 0 | 12 | $(block))$(2)$(hex 0020)0$(slice 0 | 100 | $(block))$(3)
      packed $(slice 0 | 512 | $(fields)$(slice 0 | 80 | $(block))$(4)$(block))KNSLSNAP$(slice 0 | 504 | $(block)) | $(5)
    end
    var posix ustar$(hex 00)00
    var gnu ustar$(hex 202000)
    header 000000000010 | 004714 | $(gnu) | d | 400 holds no meta.json
    header 000000000010 | 004754 | $(posix) | d | 400 holds a file "d/state.bin"
    header $(hex 202020202020202020313020) | 004350 | $(posix) | $() | 400 holds no meta.json
    header $(hex 800000000000000000000008) | 003657 | $(gnu) | $() | 400 holds no meta.json
    header $(hex ff0000000000000000000008) | 004056 | $(gnu) | $() | 500 absurd size
    header $(hex 800000010000000000000008) | 003660 | $(gnu) | $() | 500 absurd size
    header $(hex 800000004000000000000001) | 003750 | $(gnu) | $() | 500 absurd size
    header $(hex 800000004000000000000000) | 003747 | $(gnu) | $() | 500 cut short
    header 000000000108 | 004620 | $(posix) | $() | 500 absurd size
    header $(hex 202020202020202020202020) | 004307 | $(posix) | $() | 500 absurd size

    # Extended headers may not change a name or size.
    packed $(tar p | 11 mtime=1$(nl)8 uid=1$(nl) | x)$(M)$(tar p | $() | g)$(S)$(tar p | 65536 a=$(times 65528 | x) | g)$(C) | 200
    packed $(tar p | $(times 65537 | x) | x) | 400 extended header of 65537 bytes
    for record 9 path=a | 9 size=1 | 18 GNU.sparse.a=1
      packed $(tar p | 8 uid=1$(nl)$(record)$(nl) | x) | 400 an extended header changes the
    end
    for record 1 | x a=1 | 2 2 $() | 6 a=1
      packed $(tar p | $(record) | x) | 500 extended header makes no sense
    end

    # SHA256SUMS has exactly the two digests.
    define sums
      packed $(M)$(S)$(tar SHA256SUMS | $(1)) | $(2)
    end
    sums $(slice 0 | 65536 | $(replace $(sha256 $(state)) | a | A) *state.bin$(nl)$(meta-sum)$(times 65536 | $(nl))) | 200
    sums $(times 65537 | x) | 400 at most 65536 are read
    sums $() | 500 does not name meta.json
    sums $(meta-sum) | 500 does not name state.bin
    sums $(meta-sum)$(meta-sum) | 500 twice: meta.json
    sums x | 500 a line that makes no sense
    sums $(meta-sum)$(sha256 x)  state.bin | 500 state.bin does not have the SHA-256

    # meta.json must be complete and agree with state.bin.
    define edited
      members $(replace $(meta) | $(1) | $(2)) | $(state)
      packed $(M)$(S)$(C) | $(3)
    end
    define field
      edited }$(nl) | ,$(1)} | $(2)
    end
    for text { | []
      edited $(meta) | $(text) | 400 not a JSON object
    end
    for name Version | ID | Index | Term | Configuration | ConfigurationIndex | Size | Address | Suffrage
      edited "$(name)": | "x": | 400 "$(name)" is not
      edited "$(name)": | "$(name)":-1,"x": | 400 "$(name)" is not
    end
    field "Version":1,"Configuration":{} | 200
    field "Configuration":{"Servers":null} | 200
    field "Configuration":{"Servers":1} | 400 is not a list
    field "Configuration":{"Servers":[1]} | 400 a server is not an object
    field "Version":2 | 400 version 2 is not known
    field "Size":1 | 400 has 1 bytes, and it has $(bytes)
    field "Index":1 | 400 ends at index 1 of term $(term), and it ends at index $(index)
    field "Term":0 | 400 of term 0

    # A damaged state.bin with correct digests changes nothing.
    members $(meta) | $(slice 0 | 400 | $(state))damage$(slice 406 | $(bytes) | $(state))
    PUT /v1/snapshot $(gzip $(M)$(S)$(C)$(end))
      < 400 checksum is wrong
    GET /v1/kv/a?raw
      == . later
    PUT /v1/snapshot $(saved)
    GET /v1/kv/a?raw
      == . saved
