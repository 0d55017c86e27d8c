/// Why a request is not served: its HTTP status, and a message for the user.
package struct Refusal: Error, Equatable {
  var status: Int
  var message: String

  package init(_ status: Int, _ message: String) {
    self.status = status
    self.message = message
  }
}
