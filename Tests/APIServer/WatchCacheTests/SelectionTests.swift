import KubeStorage
import Testing

@testable import WatchCache

@Suite struct SelectionTests {
  @Test(arguments: 0..<32) func `each combination of options shows every change as defined`(bits: Int) {
    let has = (0..<5).map { bits >> $0 & 1 == 1 }
    var scope = Things.scope("/things/a/", label: has[0] ? "x" : nil)
    scope.indexedField = (has[1] ? "node" : "unindexed", "n1")
    if has[2] { scope.preselects = { $0.modRevision != 9 } }
    if has[3] { scope.hidesUpdate = { $0 == $1 } }
    scope.includesPrevious = has[4]
    let selection = Things.selection(scope)
    let versions: [(object: CachedObject?, isSeen: Bool, isOfNode: Bool)] = [
      (nil, false, false), (Things.object("a/1", "x|n1|"), true, true),
      (Things.object("a/1", "broken"), true, true),
      (Things.object("a/1", "y|n1|"), !has[0], true), (Things.object("a/1", "x|n2|"), !has[1], !has[1]),
      (Things.object("a/1", "x|n1|9", at: 9), !has[2], true),
    ]

    for old in versions {
      for new in versions {
        let expected: CacheEvent? =
          switch (old.isSeen ? old.object : nil, new.isSeen ? new.object : nil) {
          case (nil, nil): nil
          case (nil, let new?): .added(new)
          case (let old?, nil): .deleted(old, revision: 20)
          case (let old?, let new?):
            has[3] && old === new ? nil : has[4] ? .replaced(old, by: new) : .modified(new)
          }
        let change = Change(revision: 20, object: new.object, previous: old.object)
        #expect(selection.event(of: change) == expected)
        #expect(selection.mayConcern(change) == (old.isOfNode || new.isOfNode))
      }
    }
    let outside = Things.creation("b/1", "x|n1|", at: 20)
    #expect(selection.event(of: outside) == nil && !selection.mayConcern(outside))
    let costs: [Bool] = [bits == 0, has[0] || has[2], has[0] || has[2] || has[3]]
    #expect([selection.isByKey, selection.hasSelector, selection.readsValues] == costs)
  }
}
