/// Why a schedule or a time zone cannot be used.
package struct CronError: Error, Equatable, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}
