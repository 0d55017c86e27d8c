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
/// Verbs work on the storage version alone: a client's version is converted on its way in and out.
package final class ObjectCodec: Sendable {
  package let storedAs: GroupVersionKind
  package let resource: GroupResource
  private let custom: CustomVersion?
  private let isText: Bool

  /// The groups that upstream has servers of their own for, inside its own: those write JSON.
  private static let textGroups = ["apiextensions.k8s.io", "apiregistration.k8s.io"]

  package init(_ served: ServedResource) {
    storedAs = served.storedAs
    resource = served.groupResource
    custom = served.custom
    isText = custom != nil || Self.textGroups.contains(resource.group)
  }

  /// A client's version as the storage version.
  package func stored(_ object: JSONValue, from kind: GroupVersionKind) throws(APIStatus) -> JSONValue {
    if let custom { return try custom.stored(object) }
    return try Conversion.convert(object, from: kind, to: storedAs)
  }

  /// The storage version as a client's.
  package func versioned(_ object: JSONValue, as kind: GroupVersionKind) throws(APIStatus) -> JSONValue {
    if let custom { return try custom.versioned(object) }
    return try Conversion.convert(object, from: storedAs, to: kind)
  }

  /// In the storage version, with its resource version set. Throws 500 for bytes that are no object: such a
  /// thing can still be listed and deleted.
  package func decode(_ stored: StoredObject, key: String = "") throws(APIStatus) -> JSONValue {
    var object = try decode(stored.value, key: key)
    object.set("metadata", "resourceVersion", to: .string(String(stored.modRevision)))
    return object
  }

  private func decode(_ bytes: [UInt8], key: String) throws(APIStatus) -> JSONValue {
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
      try custom.restore(&object)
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
  func roundTripped(_ object: JSONValue) throws(APIStatus) -> JSONValue {
    var result = try decode(try encode(object), key: "")
    if let version = object.at("metadata", "resourceVersion") {
      result.set("metadata", "resourceVersion", to: version)
    }
    return result
  }

  /// Whether two encodings of one object differ in nothing that a write should mend. Another storage version
  /// is such a thing: storage is migrated by updates that change nothing.
  func isAsGood(_ stored: [UInt8], as new: [UInt8]) -> Bool {
    guard isText else { return (try? Protobuf.open(stored))?.kind == storedAs }
    return (try? JSONValue.parse(stored, limits: .stored))?.encodedSorted() == new
  }

  /// What is stored: nothing in it tells its revision, which only the store knows.
  package func encode(_ object: JSONValue) throws(APIStatus) -> [UInt8] {
    var object = object
    object.remove("metadata", "resourceVersion")
    object.remove("metadata", "selfLink")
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

extension GroupVersionKind {
  /// As an object says of itself; nil where it doesn't.
  package init?(of object: JSONValue) {
    guard let kind = object["kind"]?.string, !kind.isEmpty,
      let version = object["apiVersion"]?.string, !version.isEmpty
    else { return nil }
    self.init(apiVersion: version, kind: kind)
  }
}
