/// What a server says of itself in response to a ping. The raw values are on the wire.
package enum ServerCondition: UInt8, Sendable {
  case fit = 1
  /// It cannot do its work, like an API server that has lost the store. Its clients should leave.
  case unfit = 2
  /// It is starting or stopping. Its clients may stay, but those of others cannot turn to it.
  case inTransition = 3
}
