import Glibc
import Host

/// The terminal in the state that a live view needs: keys come one by one and unseen, and the view has a
/// screen of its own, so that the shell's is as before afterwards.
package final class Terminal {
  private var before = termios()

  package static var isAvailable: Bool { isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1 }

  /// The columns of the terminal that a descriptor leads to, or nil if it leads to none.
  package static func width(of descriptor: Int32) -> Int? {
    var size = winsize()
    guard ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0 else { return nil }
    return size.ws_col > 0 ? Int(size.ws_col) : 80
  }

  package init() { enter() }

  private func enter() {
    tcgetattr(STDIN_FILENO, &before)
    var raw = before
    raw.c_lflag &= ~tcflag_t(ICANON | ECHO)
    // Ctrl-Z arrives as a key, so that the terminal is restored before the shell gets it.
    withUnsafeMutableBytes(of: &raw.c_cc) { $0[Int(VSUSP)] = 0 }
    tcsetattr(STDIN_FILENO, TCSANOW, &raw)
    put("\u{1B}[?1049h\u{1B}[?25l")
  }

  package func restore() {
    put("\u{1B}[?25h\u{1B}[?1049l")
    tcsetattr(STDIN_FILENO, TCSANOW, &before)
  }

  package var size: (width: Int, height: Int) {
    var size = winsize()
    guard ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0, size.ws_row > 0 else {
      return (80, 24)
    }
    return (Int(size.ws_col), Int(size.ws_row))
  }

  /// Draws over what is there, line by line, so that nothing flickers.
  package func draw(_ lines: [String]) {
    put("\u{1B}[H" + lines.map { $0 + "\u{1B}[K" }.joined(separator: "\r\n") + "\u{1B}[J")
  }

  /// The keys pressed since the last call; call it when standard input is readable. Nil: it was closed.
  /// After Ctrl-Z it returns when the shell has resumed this process.
  package func keys(beforeSuspending: () -> Void = {}) -> [UInt8]? {
    var bytes = [UInt8](repeating: 0, count: 64)
    let count = read(STDIN_FILENO, &bytes, bytes.count)
    guard count > 0 else { return count == 0 || errno == EIO ? nil : [] }
    let suspendKey = withUnsafeBytes(of: before.c_cc) { $0[Int(VSUSP)] }
    guard suspendKey != 0, bytes[..<count].contains(suspendKey) else { return Array(bytes[..<count]) }
    beforeSuspending()
    suspend()
    return []
  }

  /// Stops the whole job, as the terminal would, since the shell may be waiting for `make`. This process stops
  /// through `raise`, which unlike `kill` does not return before that.
  private func suspend() {
    restore()
    // The threads of Swift's concurrency block all signals.
    var (stops, mask) = (sigset_t(), sigset_t())
    for number in [SIGTSTP, SIGTTOU] { sigaddset(&stops, number) }
    pthread_sigmask(SIG_UNBLOCK, &stops, &mask)
    defer { pthread_sigmask(SIG_SETMASK, &mask, nil) }
    let handler = signal(SIGTSTP, SIG_IGN)
    kill(0, SIGTSTP)
    signal(SIGTSTP, handler)
    raise(SIGTSTP)
    // After `bg` this stops the process again until `fg`, so that it does not take the terminal from the shell.
    tcdrain(STDIN_FILENO)
    enter()
  }

  private func put(_ text: String) {
    StandardOutput.write(text)
  }
}
