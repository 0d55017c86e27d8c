/// How much memory to reserve for a message that arrives in pieces.
///
/// A buffer that doubles copies each byte once more on average. Reserving the announced length copies nothing, but
/// anyone can announce a length and send no more. So the capacity rises to that length in steps of eight: a message
/// of 1 MB gets 16 kB, 125 kB and 1 MB. Growing then copies at most a seventh of the message, and the capacity is
/// never above eight times what has arrived.
package enum ReceiveCapacity {
  package static func holding(_ count: Int, ofAnnounced length: Int) -> Int {
    var capacity = max(length, count)
    while capacity / 8 >= max(count, 1) { capacity /= 8 }
    return capacity
  }

  /// For a buffer that would round its capacity up to a power of two, as SwiftNIO's does.
  package static func powerOfTwo(holding count: Int, ofAnnounced length: Int) -> Int {
    let largest = max(length, count, 1)
    return holding(count, ofAnnounced: 1 << (Int.bitWidth - (largest - 1).leadingZeroBitCount))
  }
}
