/// Why a time zone cannot be used.
package struct TimeZoneError: Error, Equatable, CustomStringConvertible {
  package let description: String

  init(_ description: String) { self.description = description }
}
