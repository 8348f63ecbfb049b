// Objects in a bucket of Amazon S3, or of a compatible service.
// Source: https://docs.aws.amazon.com/AmazonS3/latest/API/ (ListObjectsV2, PutObject, GetObject,
// DeleteObject)
#ifndef KONSUL_CMD_CLOUD_S3_H_
#define KONSUL_CMD_CLOUD_S3_H_

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "cmd/cloud/aws.h"

namespace konsul::cloud {

// Every call suspends, and looks up the credentials again because those of a role expire. Errors
// name the operation, and the permission if access was denied.
class Bucket {
 public:
  struct Options {
    std::string name;
    std::string region;  // empty: as Aws finds it; with an endpoint, us-east-1 at last
    // A URL, under which the bucket is addressed by path. Empty: AWS_ENDPOINT_URL_S3,
    // AWS_ENDPOINT_URL, or Amazon's.
    std::string endpoint;
  };
  struct Object {
    std::string key;
    uint64_t size = 0;
  };

  // `aws` outlives it.
  Bucket(Aws& aws, Options options) : aws_(aws), options_(std::move(options)) {}

  // The objects whose keys start with `prefix` and have no slash after it.
  absl::StatusOr<std::vector<Object>> List(const std::string& prefix);
  // Returns the body from its start, for each attempt.
  using OpenUpload = std::function<absl::StatusOr<http::Client::Upload>()>;
  // At most 5 GiB. The object appears only if all of it arrives and matches `sha256_hex`.
  absl::Status Put(const std::string& key, const OpenUpload& upload, const std::string& sha256_hex);
  absl::Status Get(const std::string& key, const Aws::Sink& sink);
  absl::Status Delete(const std::string& key);

 private:
  // `request.target` is relative to the bucket.
  absl::StatusOr<http::Response> Call(absl::string_view permission, http::Request request,
                                      const OpenUpload& upload = nullptr,
                                      const Aws::Sink& sink = nullptr);

  Aws& aws_;
  Options options_;
};

}  // namespace konsul::cloud

#endif  // KONSUL_CMD_CLOUD_S3_H_
