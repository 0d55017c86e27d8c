internal import KubeStorage
internal import NIOConcurrencyHelpers

extension StoreCache {
  /// So many objects are asked for at once where a selector may reject most of them.
  static let pageObjects = 500

  /// The page as the store has it at `revision` (0: now).
  func storedPage(_ request: ListRequest, at revision: Int64) async throws(CacheFailure) -> ListPage {
    let selection = Selection(request.scope, indexedPath: reader.indexedPath)
    let known = state.withLockedValue { $0.snapshot }
    var page = ListPage(items: [], revision: revision, continueKey: nil, remaining: nil)
    var next = request.continueKey
    repeat {
      let missing = request.limit - page.items.count
      let wanted = selection.isSingleKey ? 1 : selection.isByKey && missing > 0 ? missing : Self.pageObjects
      let stored: StoredPage
      do throws(StoreFailure) {
        stored = try await store.page(
          prefix: selection.prefix, from: next, limit: min(wanted, Self.pageObjects), revision: page.revision)
      } catch {
        throw failure(error, at: page.revision)
      }
      page.revision = stored.revision
      if case .notOlderThan(let wanted) = request.version, page.revision < wanted {
        throw .tooLargeVersion(requested: wanted, current: page.revision)
      }
      for object in stored.objects {
        // More objects than are missing were read only for a selector, with which `remaining` is unknown.
        if request.limit > 0, page.items.count == request.limit {
          page.continueKey = object.key
          return page
        }
        let object = cached(object, known.objects[object.key])
        if selection.admits(object) { page.items.append(object) }
      }
      next = selection.isSingleKey ? nil : stored.nextKey
      if request.limit > 0, page.items.count == request.limit, let next {
        page.continueKey = next
        if selection.isByKey { page.remaining = stored.remaining }
        return page
      }
    } while next != nil
    return page
  }

  func failure(_ error: StoreFailure, at revision: Int64) -> CacheFailure {
    switch error {
    case .compacted(let oldest): .expired(requested: revision, oldest: oldest)
    case .futureRevision:
      .tooLargeVersion(requested: revision, current: state.withLockedValue { $0.revision })
    default: .store(error)
    }
  }
}
