/// Why a text doesn't have a format, in the words of the Go library that Kubernetes uses for it.
package struct FormatError: Error, Sendable {
  package let message: String

  init(_ message: String) { self.message = message }
}
