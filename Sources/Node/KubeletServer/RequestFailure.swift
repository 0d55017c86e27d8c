internal import HTTP

/// An error response. The kubelet's are plain text, which the API server passes on to the user.
struct RequestFailure: Error, Equatable {
  let status: Int
  let message: String

  init(_ status: Int, _ message: String) {
    self.status = status
    self.message = message
  }

  var response: WebResponse { .text(status, message) }
}

extension WebResponse {
  static func text(_ status: Int, _ text: String) -> WebResponse {
    .full(
      status: status,
      headers: ["content-type": "text/plain; charset=utf-8", "x-content-type-options": "nosniff"],
      body: Array(text.utf8))
  }
}
