import Bytes
import ConnectionReset

/// The clients of the holder, or a standby's copy of them.
///
/// The holder reports each new client at once. To repair losses, and to remove the clients that have left, pings
/// carry a digest of every bucket, and the holder sends the buckets that differ. So nothing is sent at rest.
struct ClientTable: Sendable {
  typealias Client = TCPConnection.Endpoint

  static let bucketCount = 64
  /// Twice the share of a balancer's 65,536 connections. Such a bucket still fits into a datagram.
  static let maxBucketSize = 2048

  private var buckets = [Set<Client>](repeating: [], count: bucketCount)
  private(set) var digests = [UInt16](repeating: 0, count: bucketCount)

  var clients: [Client] { Array(buckets.joined()) }

  func clients(inBucket index: Int) -> [Client] { Array(buckets[index]) }

  mutating func insert(_ client: Client) {
    let (index, digest) = Self.place(of: client)
    guard buckets[index].count < Self.maxBucketSize, buckets[index].insert(client).inserted else { return }
    digests[index] &+= digest
  }

  mutating func remove(_ client: Client) {
    let (index, digest) = Self.place(of: client)
    if buckets[index].remove(client) != nil { digests[index] &-= digest }
  }

  mutating func replaceBucket(_ index: Int, with clients: [Client]) {
    (buckets[index], digests[index]) = ([], 0)
    for client in clients { insert(client) }
  }

  /// At most 16 of the buckets in which a copy differs. With a varying `start`, busy ones do not starve the others.
  func buckets(differingFrom other: [UInt16], start: Int) -> [Int] {
    guard other != digests, other.count == Self.bucketCount else { return [] }
    let order = (0..<Self.bucketCount).map { ($0 + start) % Self.bucketCount }
    return Array(order.filter { other[$0] != digests[$0] }.prefix(16))
  }

  /// It is the same on every machine, unlike `hashValue`. The digest is never 0.
  private static func place(of client: Client) -> (bucket: Int, digest: UInt16) {
    let number = client.address.reduce(UInt64(client.port)) { $0 &* 65_599 &+ UInt64($1) }
    var mixer = SplitMix64(seed: number)
    let hash = mixer.next()
    return (Int(hash % UInt64(bucketCount)), max(UInt16(hash >> 48), 1))
  }
}
