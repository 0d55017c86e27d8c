package import Catalog
internal import Conversions
internal import CustomResources
package import KubeObject
package import KubeSchema
package import KubeStorage
internal import Strategies

/// A resource's objects between the store and the verbs. In the store most built-in kinds are protobuf in
/// upstream's envelope, custom ones JSON; both are read, whatever the kind, and in each version that can be
/// converted. What they were stored without gets its defaults as it is read, for who stored it may have
/// known fewer fields.
///
/// Verbs work on one version, `ServedResource.workingKind`. For a built-in kind that is the storage version, and
/// a client's is converted on its way in and out. For a custom resource it is the client's, and objects are
/// converted as they are decoded and encoded. Only the asynchronous methods call a conversion webhook: the others
/// leave such an object in the version that it has, which is enough for its metadata.
package final class ObjectCodec: Sendable {
  package let storedAs: GroupVersionKind
  package let resource: GroupResource
  let served: ServedResource
  private let custom: CustomVersion?
  private let isText: Bool

  /// Upstream serves these groups from embedded servers, which store JSON instead of protobuf.
  private static let textGroups = ["apiextensions.k8s.io", "apiregistration.k8s.io"]

  package init(_ served: ServedResource) {
    self.served = served
    storedAs = served.storedAs
    resource = served.groupResource
    custom = served.custom
    isText = custom != nil || Self.textGroups.contains(resource.group)
  }

  /// Without one, writes call the synchronous methods, which spares them two executor checks each.
  var hasWebhook: Bool { served.converter != nil }

  /// A client's version as the working version.
  package func stored(_ object: JSONValue, from kind: GroupVersionKind) throws(APIStatus) -> JSONValue {
    custom == nil ? try Conversion.convert(object, from: kind, to: storedAs) : object
  }

  /// The working version as a client's.
  package func versioned(_ object: JSONValue, as kind: GroupVersionKind) throws(APIStatus) -> JSONValue {
    guard let custom else { return try Conversion.convert(object, from: storedAs, to: kind) }
    var object = object
    custom.relabel(&object, as: kind.version)
    return object
  }

  /// Converts an object from the version in its `apiVersion`, by the webhook if its CRD has one.
  package func convert(_ object: JSONValue, to kind: GroupVersionKind) async throws(APIStatus) -> JSONValue {
    if custom != nil { return try await served.convert([object], to: kind.version)[0] }
    return try Conversion.convert(object, from: GroupVersionKind(of: object) ?? storedAs, to: kind)
  }

  /// Decodes an object into the working version, by the webhook if that is needed.
  package func load(_ stored: StoredObject, key: String = "") async throws(APIStatus) -> JSONValue {
    let object = try decode(stored, key: key)
    return served.converter == nil ? object : try await convert(object, to: served.kind)
  }

  /// Encodes an object in the storage version, by the webhook if that is needed.
  func encodeForStorage(_ object: JSONValue) async throws(APIStatus) -> [UInt8] {
    try encode(served.converter == nil ? object : try await convert(object, to: storedAs))
  }

  /// Whether only the webhook can bring stored bytes to the working version.
  package func needsWebhook(_ bytes: [UInt8]) -> Bool {
    guard served.converter != nil else { return false }
    let version = served.kind.apiVersion
    // Keys are stored sorted, so this one is nearly always the first.
    if bytes.starts(with: #"{"apiVersion":"\#(version)""#.utf8) { return false }
    guard let tape = try? JSONTape(bytes, limits: .stored) else { return false }
    return tape.root["apiVersion"]?.string != version
  }

  /// In the working version, with its resource version set. Throws 500 for bytes that are no object: such a
  /// thing can still be listed and deleted.
  package func decode(_ stored: StoredObject, key: String = "") throws(APIStatus) -> JSONValue {
    var object = try decode(stored.value, key: key)
    object.set("metadata", "resourceVersion", to: .string(String(stored.modRevision)))
    return object
  }

  /// Decodes a custom object only as far as its metadata needs. Returns nil for other objects and for bytes that
  /// cannot be read, which are left to `decode`.
  package func decodeCustomMetadata(_ stored: StoredObject, omitsManagedFields: Bool) -> JSONValue? {
    guard let custom, let root = try? JSONTape(stored.value, limits: .stored).root,
      let metadata = root["metadata"]
    else { return nil }
    var object: JSONValue = [
      "metadata": metadata.tree(without: omitsManagedFields ? metadata["managedFields"] : nil).value
    ]
    object["apiVersion"] = root["apiVersion"]?.value
    custom.restore(&object)
    object.set("metadata", "resourceVersion", to: .string(String(stored.modRevision)))
    return object
  }

  private func decode(_ bytes: [UInt8], key: String) throws(APIStatus) -> JSONValue {
    if let reason = UndecryptableValue.reason(bytes) { throw unreadable(key, reason) }
    if bytes.first == UInt8(ascii: "{") { return try decodeJSON(bytes, key: key) }
    do {
      let envelope = try Protobuf.open(bytes, likely: storedAs)
      guard let type = Schema.shared.type(of: envelope.kind) else { throw unreadable(key, "unknown kind") }
      var object = try Protobuf.decode(bytes[envelope.raw], as: type)
      object["apiVersion"] = .string(envelope.kind.apiVersion)
      object["kind"] = .string(envelope.kind.kind)
      Defaulting.apply(&object, as: envelope.kind)
      return try Conversion.convert(object, from: envelope.kind, to: storedAs)
    } catch let error as APIStatus {
      throw error
    } catch {
      throw unreadable(key, "\(error)")
    }
  }

  private func decodeJSON(_ bytes: [UInt8], key: String) throws(APIStatus) -> JSONValue {
    var object: JSONValue
    do {
      object = try JSONValue.parse(bytes, limits: .stored)
    } catch {
      throw unreadable(key, "\(error)")
    }
    if let custom {
      custom.restore(&object)
      custom.relabel(&object, as: served.kind.version)
      return object
    }
    guard let kind = GroupVersionKind(of: object) else { throw unreadable(key, "missing kind") }
    Defaulting.apply(&object, as: kind)
    return try Conversion.convert(object, from: kind, to: storedAs)
  }

  private func unreadable(_ key: String, _ why: String) -> APIStatus {
    .internalError("unable to decode an object of \(resource) stored at \"\(key)\": \(why)")
  }

  /// Returns the object as it would be read back from the store, for the response to a dry run.
  func roundTripped(_ object: JSONValue) async throws(APIStatus) -> JSONValue {
    var result = try decode(try await encodeForStorage(object), key: "")
    if served.converter != nil { result = try await convert(result, to: served.kind) }
    if let version = object.at("metadata", "resourceVersion") {
      result.set("metadata", "resourceVersion", to: version)
    }
    return result
  }

  /// Whether the stored encoding of an unchanged object can stay. One in another storage version cannot,
  /// because storage is migrated by updates that change nothing.
  func isAsGood(_ stored: [UInt8], as new: [UInt8]) -> Bool {
    guard isText else { return (try? Protobuf.open(stored))?.kind == storedAs }
    return (try? JSONValue.parse(stored, limits: .stored))?.encodedSorted() == new
  }

  /// Returns the bytes to store. They have no resource version, because the store assigns that.
  package func encode(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    var object = object
    object.remove("metadata", "resourceVersion")
    object.remove("metadata", "selfLink")
    custom?.relabel(&object, as: storedAs.version)
    if isText { return object.encodedSorted() }
    guard let type = Schema.shared.type(of: storedAs) else {
      throw .internalError("no schema for kind \(storedAs.kind) in \(storedAs.apiVersion)")
    }
    do {
      return try Protobuf.envelope(object, kind: storedAs, type: type)
    } catch {
      throw .internalError("unable to encode an object of \(resource): \(error)")
    }
  }
}

extension WrittenObject {
  /// In the working version, by the webhook if that is needed.
  package func converted(_ codec: ObjectCodec) async throws(APIStatus) -> JSONValue {
    guard case .stored(let stored) = content else { return try object(codec) }
    return try await codec.load(stored)
  }
}

extension GroupVersionKind {
  /// Reads the object's `apiVersion` and `kind`. Returns nil if it lacks them.
  package init?(of object: JSONValue) {
    guard let kind = object["kind"]?.string, !kind.isEmpty,
      let version = object["apiVersion"]?.string, !version.isEmpty
    else { return nil }
    self.init(apiVersion: version, kind: kind)
  }
}
