extension Duration {
  /// The first multiple of `interval` after this time.
  ///
  /// Waking a thread costs more than a ping. If all timers of a machine fire at such times, its pings leave, arrive
  /// and return together. They also notice a lost machine together.
  package func nextMultiple(of interval: Duration) -> Duration {
    self + interval - Duration(attoseconds: attoseconds % interval.attoseconds)
  }
}
