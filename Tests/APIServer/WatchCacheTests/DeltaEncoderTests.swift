import Bytes
import Testing

@testable import WatchCache

@Suite struct DeltaEncoderTests {
  private func noise(_ count: Int, _ random: inout SplitMix64, alphabet: UInt8 = 255) -> [UInt8] {
    (0..<count).map { _ in UInt8.random(in: 0...alphabet, using: &random) }
  }

  @Test(arguments: 0..<8)
  func `every object comes back as it was`(seed: UInt64) {
    var (random, encoder) = (SplitMix64(seed: seed), DeltaEncoder())
    // Few letters make many false matches.
    var value = noise(2000, &random, alphabet: seed % 2 == 0 ? 255 : 1)
    var deltas = 0
    for _ in 0..<60 {
      let start = [0, value.count, Int.random(in: 0...value.count, using: &random)][Int(random.next() % 3)]
      let end = min(start + Int.random(in: 0...300, using: &random), value.count)
      value.replaceSubrange(start..<end, with: noise(Int.random(in: 0...300, using: &random), &random))

      let stored = encoder.encode(value)

      #expect(stored.whole == value && stored.count == value.count)
      if !stored.delta.isEmpty { deltas += 1 }
    }
    #expect(deltas > 30)
  }

  @Test(arguments: [0, 7, 255, 256, 65_535, 65_536])
  func `only objects of middling size become differences`(size: Int) {
    var (random, encoder) = (SplitMix64(seed: 1), DeltaEncoder())
    let value = noise(size, &random)
    _ = encoder.encode(value)

    let stored = encoder.encode(value)

    #expect(stored.whole == value && stored.count == size)
    #expect(stored.delta.isEmpty == ![256, 65_535].contains(size))
  }

  @Test func `objects of several workloads that come in turn each find their base`() {
    var (random, encoder) = (SplitMix64(seed: 2), DeltaEncoder())
    let templates = (0..<3).map { _ in noise(1000, &random) }
    for template in templates { _ = encoder.encode(template) }

    let sizes = (templates + templates).map { encoder.encode(noise(20, &random) + $0).delta.count }

    #expect(sizes.allSatisfy { (1..<50).contains($0) })
  }

  @Test func `a small object does not keep a large one in memory`() {
    var (random, encoder) = (SplitMix64(seed: 4), DeltaEncoder())
    let large = noise(2000, &random)
    _ = encoder.encode(large)

    #expect(encoder.encode(Array(large[..<300])).base.count == 300)
  }

  @Test func `a base that fits poorly is replaced`() {
    var (random, encoder) = (SplitMix64(seed: 3), DeltaEncoder())
    let (spec, status) = (noise(600, &random), noise(400, &random))
    _ = encoder.encode(spec)

    let sizes = (0..<40).map { _ in encoder.encode(spec + status).delta.count }

    #expect(sizes[0] > 400 && (1..<20).contains(sizes[39]))
  }
}
