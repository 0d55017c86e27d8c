import Bytes
import Testing

@testable import Keyspace

@Suite struct KeyTreePrefixTests {
  @Test(arguments: [0, 20])
  func `keys that share a prefix or end in zeros keep their order`(prefixLength: Int) {
    var random = SplitMix64(seed: 1)
    let alphabet: [UInt8] = [0, 1, 255]
    let prefix = [UInt8](repeating: 1, count: prefixLength)
    let keys = (0..<3000).map { _ in prefix + (0...random.below(14)).map { _ in alphabet[random.below(3)] } }
    var tree = KeyTree()

    for key in keys + [[0], [255]] { tree.exchange(key, head: 0) }

    let sorted = Set(keys + [[0], [255]]).sorted { $0.lexicographicallyPrecedes($1) }
    let isFound = sorted.map { tree.entry(tree.seek($0))?.key } == sorted
    let isOrdered = sorted.compactMap { tree.entry(tree.seek($0 + [0]))?.key } == Array(sorted.dropFirst())
    #expect(isFound && isOrdered)
  }
}
