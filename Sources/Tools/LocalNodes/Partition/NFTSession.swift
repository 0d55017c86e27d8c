import Glibc
import Host

/// A child `nft` that reads commands from this process.
///
/// Invariant: it exits at the end of its input, and the kernel then removes its tables with the flag `owner`. So
/// those are gone however this process ends.
final class NFTSession {
  private let input: Pipe
  private let output: Pipe
  private var nft: Int32?

  init() throws(CommandFailure) {
    input = try Pipe()
    output = try Pipe()
    // A server that this process starts must not keep the input open.
    _ = fcntl(input.writeEnd, F_SETFD, FD_CLOEXEC)
    // Under that home directory it saves no history.
    nft = try Executable("nft").start(
      ["--interactive"], files: [input.readEnd, output.writeEnd, output.writeEnd],
      environment: ["HOME=/dev/null"])
    output.closeWriteEnd()
  }

  deinit { end() }

  func end() {
    input.closeWriteEnd()
    if let nft = exchange(&nft, with: nil) {
      while waitpid(nft, nil, 0) < 0, errno == EINTR {}
    }
  }

  /// nft prints nothing on success, so the output of a second command shows that the first has been carried out.
  func send(_ command: String) throws(CommandFailure) {
    let text = command + "\ndescribe meta mark\n"
    try check(Int32(clamping: write(input.writeEnd, text, text.utf8.count)), "write to nft")
    var response = ""
    var buffer = [UInt8](repeating: 0, count: 4096)
    while !response.contains("datatype mark") {
      let count = read(output.readEnd, &buffer, buffer.count)
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { throw CommandFailure("nft has exited: \(response)") }
      response += String(decoding: buffer[..<count], as: UTF8.self)
    }
    if let error = response.split(separator: "\n").first(where: { $0.contains("Error") }) {
      throw CommandFailure("`nft \(command)` failed: \(error)")
    }
  }
}
