internal import KubeObject

/// A cluster's range of one IP family, cut into blocks of equal size for its nodes.
///
/// A block is free if nobody occupies it. It can have several occupants, because users may set pod CIDRs too.
struct CIDRPool: Sendable {
  /// A pool has at most 2^24 blocks, which is a /8 cut into single addresses.
  static let maximumIndexBits = 24

  private let range: CIDR
  private let maskSize: Int
  private let blockCount: Int
  /// The number of occupants of each run of blocks. Only a CIDR that is larger than a block makes a longer run.
  private var singles: [Int: Int] = [:]
  private var runs: [ClosedRange<Int>: Int] = [:]
  /// The search goes round, so that a released block rests as long as possible while routes to it go away.
  private var cursor = 0

  init?(_ range: CIDR, maskSize: Int) {
    guard maskSize >= range.prefix, maskSize <= range.address.family.bits,
      maskSize - range.prefix <= Self.maximumIndexBits
    else { return nil }
    self.range = range
    self.maskSize = maskSize
    blockCount = 1 << (maskSize - range.prefix)
  }

  private var hostBits: Int { range.address.family.bits - maskSize }

  /// Returns the blocks that the CIDR overlaps.
  private func blocks(of cidr: CIDR) -> ClosedRange<Int>? {
    guard cidr.address.family == range.address.family else { return nil }
    let base = range.network.number
    let first = max(cidr.network.number, base)
    let last = min(cidr.network.number | cidr.hostMask, base | range.hostMask)
    return first <= last ? Int((first - base) >> hostBits)...Int((last - base) >> hostBits) : nil
  }

  /// Counts one more occupant, or with -1 one less, of all blocks that the CIDR overlaps.
  mutating func occupy(_ cidr: CIDR, times count: Int = 1) {
    guard let blocks = blocks(of: cidr) else { return }
    if blocks.count == 1 {
      Self.add(count, to: &singles[blocks.lowerBound])
    } else {
      Self.add(count, to: &runs[blocks])
    }
  }

  private static func add(_ count: Int, to occupants: inout Int?) {
    let sum = (occupants ?? 0) + count
    assert(sum >= 0, "a pod CIDR was released twice")
    occupants = sum > 0 ? sum : nil
  }

  /// Whether a block of this CIDR has another occupant as well.
  func isShared(_ cidr: CIDR) -> Bool {
    guard let block = blocks(of: cidr)?.lowerBound else { return false }
    return singles[block, default: 0] > 1 || runs.keys.contains { $0.contains(block) }
  }

  /// Returns the next free block without occupying it, or nil if there is none.
  mutating func nextFree() -> CIDR? {
    var visited = 0
    while visited < blockCount {
      let block = (cursor + visited) % blockCount
      if let end = runs.keys.filter({ $0.contains(block) }).map(\.upperBound).max() {
        visited += end - block + 1
      } else if singles[block] != nil {
        visited += 1
      } else {
        cursor = (block + 1) % blockCount
        let address = IPAddress(range.address.family, range.network.number + (UInt128(block) << hostBits))
        return CIDR(address: address, prefix: maskSize)
      }
    }
    return nil
  }
}
