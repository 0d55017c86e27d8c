internal import HTTP
package import KubeObject

package struct WatchEvent: Sendable, Equatable {
  package enum Kind: String, Sendable {
    case added = "ADDED"
    case modified = "MODIFIED"
    case deleted = "DELETED"
    /// Nothing changed up to the object's resource version; it has no other contents.
    case bookmark = "BOOKMARK"
  }

  package let kind: Kind
  package var object: JSONValue

  package init(_ kind: Kind, _ object: JSONValue) {
    self.kind = kind
    self.object = object
  }

  /// Whether this bookmark ends the objects that were there when the watch began.
  package var endsInitialEvents: Bool {
    kind == .bookmark && object.at("metadata", "annotations", "k8s.io/initial-events-end")?.string == "true"
  }
}

/// The events of one request, in their order. Letting go of it ends the request.
package struct Watch: Sendable {
  private let body: WebBody
  private var lines = WatchLines(limit: JSONLimits.stored.maxBytes)

  /// They are often half of an object.
  package var skipsManagedFields = false

  init(_ body: WebBody) { self.body = body }

  /// nil after the end that the server made; throws when the connection broke, and the Status that the server
  /// ended the watch with.
  package mutating func next() async throws(APIStatus) -> WatchEvent? {
    while true {
      let line: [UInt8]?
      do throws(WatchLines.TooLong) {
        line = try lines.next()
      } catch {
        throw APIStatus(code: 500, reason: "InternalError", message: "watch event exceeds the size limit")
      }
      if let line { return try event(line) }
      let chunk: [UInt8]?
      do {
        chunk = try await body.next()
      } catch {
        throw Task.isCancelled ? APIStatus.cancelled : APIStatus.brokenWatch("\(error)")
      }
      guard let chunk else { return nil }
      lines.add(chunk)
    }
  }

  private func event(_ line: [UInt8]) throws(APIStatus) -> WatchEvent {
    let json: JSONNode
    do throws(JSONError) {
      json = try JSONTape(line, limits: .stored).root
    } catch {
      throw APIStatus(
        code: 500, reason: "InternalError", message: "watch event is not valid JSON: \(error)")
    }
    let node = json["object"]
    let skipped = skipsManagedFields ? node?["metadata"]?["managedFields"] : nil
    let object = node?.tree(without: skipped).value ?? .null
    let type = json["type"]?.string ?? ""
    if type == "ERROR" {
      throw APIStatus(json: object)
        ?? APIStatus(code: 500, reason: "InternalError", message: "the server ended the watch with an error")
    }
    guard let kind = WatchEvent.Kind(rawValue: type) else {
      throw APIStatus(
        code: 500, reason: "InternalError", message: "unknown watch event type \"\(type)\"")
    }
    return WatchEvent(kind, object)
  }
}
