internal import HTTP2

extension Plugin {
  package static func describe(_ error: any Error) -> String {
    (error as? GRPCStatus)?.goDescription ?? "\(error)"
  }
}
