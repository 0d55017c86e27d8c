internal import Bytes

typealias KubeWireReader = ProtobufReader<CodecError>

/// Why bytes and an object don't fit together.
package struct CodecError: Error, Sendable, CustomStringConvertible {
  package let message: String

  package init(_ message: String) { self.message = message }

  package var description: String { message }
}

extension CodecError: WireFailure {
  package static let truncated = CodecError("proto: unexpected end of the message")
  package static let malformedVarint = CodecError("proto: integer overflow")
  package static let nestedTooDeep = CodecError("proto: messages are nested too deeply")

  package static func illegalFieldNumber(_ number: UInt64) -> CodecError {
    CodecError("proto: illegal tag \(number)")
  }

  package static func illegalWireType(_ type: Int) -> CodecError {
    CodecError("proto: illegal wireType \(type)")
  }
}
