internal import KubeObject
internal import KubeSchema
internal import ValidationCore

/// One request to a conversion webhook, and the checks of its response. The messages are kube-apiserver's.
struct ConversionReview {
  /// The text follows "conversion webhook for KIND".
  struct Failure: Error, Equatable {
    let text: String
  }

  private let apiVersion: String
  private let uid: String
  private let objects: [JSONValue]
  private let desired: String

  /// - versions: those of ConversionReview that the webhook takes.
  /// - desired: the API version to convert to, with its group.
  init(_ objects: [JSONValue], to desired: String, versions: [String], uid: String) throws(Failure) {
    guard let version = versions.first(where: { $0 == "v1" || $0 == "v1beta1" }) else {
      throw Failure(text: "failed: no supported conversion review versions")
    }
    apiVersion = "apiextensions.k8s.io/" + version
    self.uid = uid
    self.objects = objects
    self.desired = desired
  }

  var request: JSONValue {
    let request: JSONValue = [
      "uid": .string(uid), "desiredAPIVersion": .string(desired), "objects": .array(objects),
    ]
    // kube-apiserver sends an empty response, and a webhook may fill that in without checking for it.
    let response: JSONValue = ["uid": "", "convertedObjects": .null, "result": ["metadata": [:]]]
    return [
      "kind": "ConversionReview", "apiVersion": .string(apiVersion), "request": request, "response": response,
    ]
  }

  /// Returns the converted objects. Of their metadata, only labels and annotations are the webhook's.
  func objects(in review: JSONValue) throws(Failure) -> [JSONValue] {
    if let problem = problem(in: review) { throw Failure(text: "failed: " + problem) }
    var converted = review.array(at: "response", "convertedObjects")
    guard converted.count == objects.count else {
      throw Failure(text: "returned \(converted.count) objects, expected \(objects.count)")
    }
    for (index, original) in objects.enumerated() {
      let place = objects.count == 1 ? "" : " at index \(index)"
      if let problem = problem(in: converted[index], madeOf: original) {
        throw Failure(text: "returned invalid object\(place): \(problem)")
      }
      var metadata = original["metadata"] ?? [:]
      if let problem = Self.problem(copying: converted[index]["metadata"], into: &metadata) {
        throw Failure(text: "returned invalid metadata\(place): \(problem)")
      }
      converted[index]["metadata"] = metadata
    }
    return converted
  }

  private func problem(in review: JSONValue) -> String? {
    // Webhooks of v1beta1 were never required to send a type or to repeat the UID.
    let isStrict = apiVersion.hasSuffix("/v1")
    let kind = review.string(at: "kind")
    if isStrict, review.apiVersion != apiVersion || kind != "ConversionReview" {
      return "expected webhook response of \(apiVersion), Kind=ConversionReview, "
        + "got \(shortened(review.apiVersion)), Kind=\(shortened(kind))"
    }
    guard let response = review["response"], response.object != nil else { return "no response provided" }
    if isStrict, response.string(at: "uid") != uid {
      return "expected response.uid=\(goQuoted(uid)), got \(goQuoted(shortened(response.string(at: "uid"))))"
    }
    let status = response.string(at: "result", "status")
    guard status != "Success" else { return nil }
    let message = response.string(at: "result", "message")
    return message.isEmpty ? "response.result.status was '\(shortened(status))', not 'Success'" : message
  }

  private func problem(in object: JSONValue, madeOf original: JSONValue) -> String? {
    guard exactly(object.apiVersion, desired) else {
      return "invalid groupVersion (expected \(desired), received \(shortened(object.apiVersion)))"
    }
    let kinds = (original.string(at: "kind"), object.string(at: "kind"))
    guard exactly(kinds.0, kinds.1) else {
      return "invalid kind (expected \(kinds.0), received \(shortened(kinds.1)))"
    }
    for (field, name) in [("name", "name"), ("namespace", "namespace"), ("uid", "UID")] {
      let (before, after) = (original.string(at: "metadata", field), object.string(at: "metadata", field))
      if !exactly(before, after) { return "must have the same \(name): \(before) != \(shortened(after))" }
    }
    return nil
  }

  private static func problem(copying returned: JSONValue?, into metadata: inout JSONValue) -> String? {
    guard let returned, returned.object != nil else { return "missing metadata in converted object" }
    var errors = FieldErrors()
    for field in ["labels", "annotations"] where returned[field] != metadata[field] {
      guard let value = returned[field], !value.isNull else {
        metadata[field] = nil
        continue
      }
      guard let entries = value.object else { return "invalid metadata.\(field) in converted object" }
      for (key, text) in entries where text.string == nil {
        return "metadata.\(field)[\(shortened(key))] must be a string in converted object"
      }
      let path = FieldPath("metadata").child(field)
      if field == "labels" {
        Checks.labels(value.stringFields, path, &errors)
      } else {
        MetadataValidation.checkAnnotations(value.stringFields, path, &errors)
      }
      metadata[field] = value
    }
    return errors.errors.first?.message
  }
}
