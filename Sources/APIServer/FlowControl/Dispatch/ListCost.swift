internal import KubeAccess

/// An estimate of the work of a list, or of the initial events of a watch.
package struct ListCost: Sendable, Equatable {
  package let seats: Int
  /// Whether it may take too long for an event loop.
  package let isBulk: Bool

  /// The cost while the watch cache is still loading.
  package static let unknown = ListCost(seats: 1, isBulk: true)
}

extension ListCost {
  /// - objects: The number of objects of the resource, in all namespaces.
  /// - bytes: Their stored size.
  /// - limit: The page size, or 0.
  /// - isIndexed: The selector names a node, so only its pods are read.
  package init(objects: Int, bytes: Int, limit: Int, hasSelector: Bool, isIndexed: Bool) {
    // A selector may have to look at every object to fill one page.
    let read = limit > 0 && limit < objects && !hasSelector ? bytes / objects * limit : bytes
    // As in kube-apiserver: a seat for each 100 KB, and no more than 1 MB of a streamed list is in memory.
    seats = isIndexed ? 1 : min(max((read + 99_999) / 100_000, 1), 10)
    isBulk = read > RequestWork.inlineBytes
  }
}
