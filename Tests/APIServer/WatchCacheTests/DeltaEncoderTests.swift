import Bytes
import Testing

@testable import WatchCache

@Suite struct DeltaEncoderTests {
  private func noise(_ count: Int, _ random: inout SplitMix64, alphabet: UInt8 = 255) -> [UInt8] {
    (0..<count).map { _ in UInt8.random(in: 0...alphabet, using: &random) }
  }

  @Test(arguments: 0..<4)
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

  /// Replaces the last bytes, so that the difference from `base` takes `size` bytes: two for the length, and five
  /// for each of two steps.
  private func variant(of base: [UInt8], deltaSize size: Int) -> [UInt8] {
    base.dropLast(size - 12) + base.suffix(size - 12).map { ~$0 }
  }

  @Test func `a difference takes the fewest steps, and at most half of its object`() {
    var (random, encoder) = (SplitMix64(seed: 5), DeltaEncoder())
    let base = noise(512, &random)
    _ = encoder.encode(base)
    var lastWordOnly = base
    lastWordOnly[503] ^= 1
    let moved = Array(base[..<400] + base[504...])
    let values: [[UInt8]] =
      [base, Array(base[256...]), lastWordOnly, moved] + [256, 257].map { variant(of: base, deltaSize: $0) }

    let sizes = values.map { encoder.encode($0).delta.count }

    #expect(sizes == [7, 7, 13, 12, 256, 0])
  }

  @Test func `the four bases that were last of use are kept`() {
    var (random, encoder) = (SplitMix64(seed: 6), DeltaEncoder())
    let templates = (0..<5).map { _ in noise(256, &random) }
    for template in templates.prefix(4) { _ = encoder.encode(template) }

    let hasBase = [0, 4, 2, 0, 1].map { !encoder.encode(templates[$0]).delta.isEmpty }

    #expect(hasBase == [true, false, true, true, false])
  }

  @Test(arguments: [(64, nil), (65, 32)] as [(Int, Int?)])
  func `a difference of more than a quarter is poor, and 32 of them are tolerated`(
    size: Int, replacedAt: Int?
  ) {
    var (random, encoder) = (SplitMix64(seed: 7), DeltaEncoder())
    let base = noise(256, &random)
    _ = encoder.encode(base)

    let sizes = (0..<34).map { _ in encoder.encode(variant(of: base, deltaSize: size)).delta.count }

    #expect(sizes.firstIndex(of: 0) == replacedAt)
  }

  @Test(arguments: [(128, 128), (129, 55)])
  func `the search ends with the first base that fits well`(firstSize: Int, size: Int) {
    var (random, encoder) = (SplitMix64(seed: 8), DeltaEncoder())
    let value = noise(512, &random)
    // Their tails keep the second from becoming a difference from the first.
    for size in [55, firstSize] { _ = encoder.encode(value.dropLast(size - 12) + noise(500, &random)) }

    #expect(encoder.encode(value).delta.count == size)
  }
}
