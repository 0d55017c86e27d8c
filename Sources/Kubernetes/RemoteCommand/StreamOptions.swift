/// The streams that a client of `exec` or `attach` has asked for.
package struct StreamOptions: Equatable, Sendable {
  package let stdin: Bool
  package let stdout: Bool
  /// Always false with a terminal, which has only one output.
  package let stderr: Bool
  package let tty: Bool

  package init(stdin: Bool = false, stdout: Bool = false, stderr: Bool = false, tty: Bool = false) {
    self.stdin = stdin
    self.stdout = stdout
    self.stderr = stderr && !tty
    self.tty = tty
  }

  /// The channels in use, in the order in which a SPDY client opens their streams.
  var channels: [StreamChannel] {
    let wanted: [(StreamChannel, Bool)] = [
      (.error, true), (.stdin, stdin), (.stdout, stdout), (.stderr, stderr), (.resize, tty),
    ]
    return wanted.filter(\.1).map(\.0)
  }
}

/// A channel of the remote command protocol. Over WebSocket, its number is the first byte of each message.
enum StreamChannel: UInt8 {
  case stdin = 0
  case stdout
  case stderr
  /// Carries the final Status, with the exit code.
  case error
  /// Carries terminal sizes, as JSON.
  case resize

  /// The value of the header `streamtype` of the SPDY stream.
  var streamType: String {
    switch self {
    case .stdin: "stdin"
    case .stdout: "stdout"
    case .stderr: "stderr"
    case .error: "error"
    case .resize: "resize"
    }
  }

  var isInput: Bool { self == .stdin || self == .resize }
}
