/// An error type that ``ProtobufReader`` can throw. Each API reports malformed input in its own words.
public protocol WireFailure: Error {
  static var truncated: Self { get }
  static var malformedVarint: Self { get }
  static var nestedTooDeep: Self { get }
  static func illegalFieldNumber(_ number: UInt64) -> Self
  static func illegalWireType(_ type: Int) -> Self
}

/// The reason why bytes are not a protobuf message of the expected type.
public enum WireError: WireFailure, Hashable, Sendable {
  case truncated
  case malformedVarint
  case malformedTag
  case nestedTooDeep
  case malformedMessage
  case tooManyOperations

  public static func illegalFieldNumber(_: UInt64) -> WireError { .malformedTag }
  public static func illegalWireType(_: Int) -> WireError { .malformedTag }
}
