import Bytes
import KubeStorage
import Testing

@testable import WatchCache

@Suite struct SnapshotTests {
  @Test(arguments: [true, false])
  func `a node's objects are found without looking at others, while all can be decoded`(hasIndex: Bool) {
    var (snapshot, random) = (Snapshot(hasIndex: hasIndex), SplitMix64(seed: 1))
    var model = [CachedObject?](repeating: nil, count: 4)
    let selection = Things.selection(Things.scope("/things/a/", node: "n1"))
    for _ in 0..<120 {
      let index = random.below(4)
      let object = Things.object(
        ["a/0", "a/1", "a/2", "b/0"][index], ["x|n1|", "x|n1|", "x|n2|", "x||", "broken"][random.below(5)])
      model[index] = random.chance(0.3) ? nil : object

      if model[index] == nil { snapshot.remove(object.key) } else { snapshot.put(object) }

      let usesIndex = hasIndex && model.compactMap { $0 }.allSatisfy { $0.fieldValue != nil }
      let expected = model.prefix(3).compactMap { $0 }.filter {
        !usesIndex || $0.fieldValue == selection.field
      }
      var visited: [CachedObject] = []
      snapshot.forEach(selection, from: selection.prefix) {
        visited.append($0)
        return true
      }
      #expect(visited == expected && snapshot.count(selection, from: selection.prefix) == expected.count)
    }
  }

  @Test(arguments: [(false, [1001]), (true, [1000, 1])])
  func `a reader stays within its prefix, and applies a selector to 1,000 objects a step`(
    hasSelector: Bool, steps: [Int]
  ) {
    var (snapshot, scope) = (Snapshot(), Things.scope("/things/b/"))
    let attributes = Things.reader(hasIndex: false)
    for name in ["a/1"] + (1000...2000).map({ "b/\($0)" }) {
      snapshot.append(Things.object(name, reader: attributes))
    }
    if hasSelector { scope.preselects = { _ in true } }
    var reader = SnapshotReader(snapshot, Selection(scope), from: Things.prefix)

    let counts = steps.map { _ in reader.read(count: .max).count }

    #expect(counts == steps && reader.isFinished && reader.remaining == (hasSelector ? nil : 0))
  }
}
