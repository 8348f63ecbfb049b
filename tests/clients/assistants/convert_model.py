"""convert_model.py FILE: downloads SmolLM2-135M-Instruct, and writes it in llama.cpp's format.

llama.cpp's own converter needs PyTorch.
"""

import json
import pathlib
import sys

import gguf
import huggingface_hub
import numpy
import safetensors


def download(name: str) -> bytes:
    path = huggingface_hub.hf_hub_download("HuggingFaceTB/SmolLM2-135M-Instruct", name)
    return pathlib.Path(path).read_bytes()


config, tokenizer = json.loads(download("config.json")), json.loads(download("tokenizer.json"))
partial = pathlib.Path(sys.argv[1] + ".partial")
partial.parent.mkdir(parents=True, exist_ok=True)
out = gguf.GGUFWriter(partial, "llama")
out.add_context_length(config["max_position_embeddings"])
out.add_embedding_length(config["hidden_size"])
out.add_block_count(config["num_hidden_layers"])
out.add_feed_forward_length(config["intermediate_size"])
out.add_head_count(config["num_attention_heads"])
out.add_head_count_kv(config["num_key_value_heads"])
out.add_layer_norm_rms_eps(config["rms_norm_eps"])
out.add_rope_freq_base(config["rope_theta"])

tokens = sorted(tokenizer["model"]["vocab"], key=tokenizer["model"]["vocab"].get)
special = {each["content"] for each in tokenizer["added_tokens"]}
out.add_tokenizer_model("gpt2")
out.add_tokenizer_pre("smollm")
out.add_token_list(tokens)
out.add_token_types([gguf.TokenType.CONTROL if each in special else gguf.TokenType.NORMAL for each in tokens])
out.add_token_merges(tokenizer["model"]["merges"])
out.add_bos_token_id(config["bos_token_id"])
out.add_eos_token_id(config["eos_token_id"])

names = gguf.get_tensor_name_map(gguf.MODEL_ARCH.LLAMA, config["num_hidden_layers"])
head_size = config["hidden_size"] // config["num_attention_heads"]
types = gguf.GGMLQuantizationType
for name, tensor in safetensors.deserialize(download("model.safetensors")):
    shape = tensor["shape"]
    data = gguf.dequantize(numpy.frombuffer(tensor["data"], "u1"), types[tensor["dtype"]]).reshape(shape)
    if "q_proj" in name or "k_proj" in name:
        # llama.cpp rotates adjacent rows of a head, and Transformers its two halves.
        data = data.reshape(-1, 2, head_size // 2, shape[1]).swapaxes(1, 2).reshape(shape)
    kind = types.Q8_0 if data.ndim == 2 else types.F32
    out.add_tensor(names.get_name(name, [".weight"]), gguf.quantize(data, kind), raw_dtype=kind)
out.write_header_to_file()
out.write_kv_data_to_file()
out.write_tensors_to_file()
out.close()
partial.rename(sys.argv[1])
