internal import HTTP2

extension Plugin {
  /// A plugin's message ends up in logs, statuses and Events, so its length is bounded.
  package static func describe(_ error: any Error) -> String {
    guard let status = error as? GRPCStatus else { return "\(error)" }
    let message = String(decoding: status.message.utf8.prefix(1024), as: UTF8.self)
    return "rpc error: code = \(status.code) desc = \(message)"
  }
}
