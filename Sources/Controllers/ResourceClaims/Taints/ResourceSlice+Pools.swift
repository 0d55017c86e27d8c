internal import ControllerRuntime
internal import KubeTypes

extension ResourceSlice {
  static let byPool = CacheIndex<ResourceSlice>("slices-by-pool") { [$0.pool.description] }
  /// Only the slices with a NoExecute taint, which most pools lack.
  static let evictingByPool = CacheIndex<ResourceSlice>("evicting-slices-by-pool") {
    $0.hasEvictingTaint ? [$0.pool.description] : []
  }

  var pool: PoolID { PoolID(driver: spec.driver, name: spec.pool.name) }
  var hasEvictingTaint: Bool { spec.devices.contains { $0.taints.contains(where: \.evicts) } }

  /// The slices of the pool's newest generation, even if some are still missing.
  static func current(of pool: PoolID, in cache: Cache) -> [ResourceSlice] {
    let slices = cache.list(byPool, pool.description)
    let newest = slices.map(\.spec.pool.generation).max()
    return slices.filter { $0.spec.pool.generation == newest }
  }

  static func evictingTaints(of id: DeviceID, in cache: Cache) -> [(DeviceTaint, DeviceEviction.Source)] {
    guard cache.count(evictingByPool, id.pool.description) > 0 else { return [] }
    for slice in current(of: id.pool, in: cache) {
      guard let device = slice.spec.devices.first(where: { $0.name == id.name }) else { continue }
      return device.taints.filter(\.evicts).map { ($0, DeviceEviction.Source(slice)) }
    }
    return []
  }
}
