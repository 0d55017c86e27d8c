/// Why a schedule cannot be used.
package struct CronError: Error, Equatable, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}
