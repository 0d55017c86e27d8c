import Glibc

/// Unbuffered standard output.
package enum StandardOutput {
  package static func print(_ line: String) {
    write(line + "\n")
  }

  package static func write(_ text: String) {
    writeAll(text, to: STDOUT_FILENO)
  }
}

/// Unbuffered standard error. A line is one system call, so that the lines of several threads do not mix.
package enum StandardError {
  package static func print(_ line: String) {
    writeAll(line + "\n", to: STDERR_FILENO)
  }
}

private func writeAll(_ text: String, to descriptor: Int32) {
  var text = text
  text.withUTF8 { bytes in
    var rest = UnsafeRawBufferPointer(bytes)
    while let start = rest.baseAddress, !rest.isEmpty {
      let count = write(descriptor, start, rest.count)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return }
      rest = UnsafeRawBufferPointer(rebasing: rest[count...])
    }
  }
}
