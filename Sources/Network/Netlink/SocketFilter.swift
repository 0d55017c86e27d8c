internal import Glibc

/// A classic BPF program, by which the kernel decides what a socket receives.
package enum SocketFilter {
  /// A `struct sock_filter`. Loads are big-endian.
  package struct Instruction: Sendable {
    var code: UInt16
    var ifTrue: UInt8 = 0
    var ifFalse: UInt8 = 0
    var operand: UInt32

    package static let accept = Self(code: 0x06, operand: .max)
    package static let drop = Self(code: 0x06, operand: 0)
    package static let copyToIndex = Self(code: 0x07, operand: 0)

    package static func loadWord(at offset: UInt32) -> Self { Self(code: 0x20, operand: offset) }
    package static func loadByte(at offset: UInt32) -> Self { Self(code: 0x30, operand: offset) }

    package static func skip(_ count: UInt8, unless value: UInt32) -> Self {
      Self(code: 0x15, ifFalse: count, operand: value)
    }

    package static func skipUnlessIndex(_ count: UInt8) -> Self {
      Self(code: 0x1d, ifFalse: count, operand: 0)
    }
  }

  private struct Program {
    var count: UInt16
    var instructions: UnsafePointer<Instruction>?
  }

  /// If the kernel refuses the program, the socket receives everything.
  package static func attach(_ instructions: [Instruction], to descriptor: Int32) {
    instructions.withUnsafeBufferPointer { buffer in
      let program = Program(count: UInt16(buffer.count), instructions: buffer.baseAddress)
      withUnsafeBytes(of: program) {
        _ = setsockopt(descriptor, SOL_SOCKET, SO_ATTACH_FILTER, $0.baseAddress, socklen_t($0.count))
      }
    }
  }
}
