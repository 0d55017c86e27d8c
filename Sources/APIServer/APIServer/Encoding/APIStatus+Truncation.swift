internal import KubeObject

extension APIStatus {
  private static let maxTextBytes = 64 << 10

  /// A failure is encoded on an event loop, and may quote megabytes of its request. This copy has a bounded size.
  var truncated: APIStatus {
    var status = self
    status.message = Self.truncated(message)
    guard let details else { return status }
    status.details?.name = Self.truncated(details.name)
    var room = Self.maxTextBytes
    let causes = details.causes.prefix { cause in
      defer { room -= cause.message.utf8.count + cause.field.utf8.count }
      return room > 0
    }
    status.details?.causes = causes.map {
      Cause(reason: $0.reason, message: Self.truncated($0.message), field: Self.truncated($0.field))
    }
    return status
  }

  /// Keeps both ends, because the field precedes a quoted value and the reason follows it.
  private static func truncated(_ text: String) -> String {
    guard text.utf8.count > maxTextBytes else { return text }
    return String(text.unicodeScalars.prefix(4096)) + "..." + String(text.unicodeScalars.suffix(4096))
  }
}
