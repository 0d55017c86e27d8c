import EtcdClient
import Foundation
import NIOCore
import Testing

@testable import LoadGenerator

@Suite("Key chooser")
struct KeyChooserTests {
  private func chooser(
    _ distribution: BenchPlan.KeyDistribution, keys: Int, seed: UInt64 = 1, offset: Int = 0, stride: Int = 1
  ) -> KeyChooser {
    let plan = BenchPlan(
      workload: .put, store: StoreAccess(endpoints: []), connections: 1, clients: 1, watchers: 1, rate: nil,
      keySize: BenchPlan.minKeySize, valueSize: 0, keys: keys, distribution: distribution,
      consistency: .linearizable, readRatio: 0, extent: .total(1), warmup: .zero, timeout: .seconds(1),
      threads: 1, seed: seed, preloads: false)
    return KeyChooser(plan: plan, offset: offset, stride: stride)
  }

  private func draw(_ count: Int, from chooser: KeyChooser) -> [Int] {
    var chooser = chooser
    return (0..<count).map { _ in chooser.nextIndex() }
  }

  @Test("given an index, then the key is the prefix and the index, padded to the key size")
  func keyFormat() {
    var chooser = chooser(.uniform, keys: 1)

    #expect(String(decoding: chooser.key(12_345), as: UTF8.self) == "bench/0000012345")
    #expect(String(decoding: chooser.key(7), as: UTF8.self) == "bench/0000000007")
  }

  @Test("given two threads, then they share the sequence and wrap around")
  func sequential() {
    #expect(draw(4, from: chooser(.sequential, keys: 6, offset: 0, stride: 2)) == [0, 2, 4, 0])
    #expect(draw(4, from: chooser(.sequential, keys: 6, offset: 1, stride: 2)) == [1, 3, 5, 1])
  }

  @Test(
    "given a seed, then it alone determines the keys",
    arguments: [BenchPlan.KeyDistribution.uniform, .zipfian])
  func seeded(_ distribution: BenchPlan.KeyDistribution) {
    let indexes = draw(100, from: chooser(distribution, keys: 50))

    #expect(indexes.allSatisfy { (0..<50).contains($0) })
    #expect(indexes == draw(100, from: chooser(distribution, keys: 50)))
    #expect(indexes != draw(100, from: chooser(distribution, keys: 50, seed: 2)))
  }

  @Test("given 1,000 keys, then Zipfian gives one of them a tenth of the accesses, and uniform does not")
  func skew() {
    func hottest(_ distribution: BenchPlan.KeyDistribution) -> Int {
      let indexes = draw(10_000, from: chooser(distribution, keys: 1_000))
      return Dictionary(grouping: indexes) { $0 }.values.map(\.count).max() ?? 0
    }

    #expect(hottest(.zipfian) > 1_000)
    #expect(hottest(.uniform) < 50)
  }
}
