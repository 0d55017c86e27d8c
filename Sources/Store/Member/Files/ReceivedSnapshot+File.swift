internal import Host

extension ReceivedSnapshot {
  /// Removes the file of a snapshot that will not be installed. If that fails, the next start removes it.
  func discard() {
    try? DurableFile.remove(path)
  }
}
