internal import Bytes
internal import Keyspace
internal import Member
internal import NIOCore
internal import StoreConfiguration
internal import WriteAheadLog

// A run is short and its data is small, so it meets a limit only if the limit is small too.

extension Limits {
  init(maxRequestBytes: Int, drawnBy random: inout SplitMix64) {
    self.init()
    self.maxRequestBytes = maxRequestBytes
    // The largest request must fit into a segment, beside the first and the last block.
    logSegmentBytes = max(random.pick([32 << 10, 128 << 10]), (maxRequestBytes >> 12 + 4) << 12)
    logKeepEntries = random.pick([0, 5, 50, 1000])
    logKeepBytes = random.pick([16 << 10, logKeepBytes, logKeepBytes])
    deltaBytes = random.pick([2 << 10, 8 << 10, 64 << 10, 1 << 20])
    snapshotChunkBytes = random.pick([4 << 10, 64 << 10])
    maxUncommittedBytes = random.pick([4 << 10, 1 << 20])
    maxMessageBytes = random.pick([1, 512, 1 << 20])
    maxInflightMessages = random.pick([1, 4, maxInflightMessages])
    maxInflightBytes = random.pick([1 << 10, maxInflightBytes])
  }
}

extension Tuning {
  /// Each constant keeps its default half of the time.
  init(drawnBy random: inout SplitMix64) {
    func shrink<T: FixedWidthInteger>(_ value: inout T, to range: ClosedRange<T>) {
      if random.chance(0.5) { value = random.magnitude(in: range) }
    }
    self.init()
    shrink(&leases.checkpointSeconds, to: 1...4)
    shrink(&leases.retryMilliseconds, to: 100...2000)
    shrink(&leases.revocationsPerSecond, to: 1...16)
    shrink(&cachedEntryBytes, to: 64...65_536)
    shrink(&applyBatchBytes, to: 16...16_384)
    shrink(&applyQueueBytes, to: 16...16_384)
    shrink(&watchFeedBytes, to: 16...16_384)
    shrink(&compactionRevisions, to: 2...64)
    shrink(&steps.read.keys, to: 1...32)
    shrink(&steps.read.bytes, to: 64...4096)
    shrink(&steps.read.scanned, to: 1...32)
    shrink(&steps.checkRecords, to: 4...64)
    shrink(&steps.defragmentationRecords, to: 4...64)
    if random.chance(0.5) { checkpointInterval = .milliseconds(random.magnitude(in: 250...8000)) }
  }
}

extension LogOptions {
  mutating func shrink(_ random: inout SplitMix64) {
    batchBytes = random.pick([64, 4 << 10, batchBytes])
    tailBytes = random.pick([0, 512, tailBytes])
    spareSegments = random.pick([0, 1, spareSegments])
  }
}
