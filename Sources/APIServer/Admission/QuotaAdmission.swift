internal import Catalog
internal import KubeAccess
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Quotas

/// The plugin ResourceQuota: charges a write to the quotas of its namespace, or refuses it.
///
/// The cache says which quotas there are, so a write that concerns none reads nothing from the store.
struct QuotaAdmission: Sendable {
  private let reader: any ObjectReader
  private let ledger: QuotaLedger

  init(reader: any ObjectReader, store: any QuotaStore) {
    self.reader = reader
    ledger = QuotaLedger(reader: reader, store: store)
  }

  /// For a request that `canIncreaseUsage`.
  func validate(_ object: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    let scope = request.scope
    let quotas = try await reader.objects(.quotas, namespace: scope.namespace).map { ResourceQuota($0) }
    guard !quotas.isEmpty,
      let charge = QuotaCharge(
        of: scope.resource, new: object, old: request.old, mayExceed: scope.subresource == "status")
    else { return }
    let names = quotas.filter(charge.concerns).map(\.name)
    guard !names.isEmpty else { return }
    let entry = QuotaLedger.Entry(charge: charge, quotas: names, isDryRun: request.isDryRun)
    if let refusal = try await ledger.post(entry, in: scope.namespace).get() {
      throw request.forbidden(object, refusal.message)
    }
  }

  /// False for most updates, which then need not await `validate`.
  static func canIncreaseUsage(_ object: JSONValue, _ request: AdmissionRequest) -> Bool {
    guard request.scope.served.isNamespaced else { return false }
    guard request.operation == .update else { return request.isCreation }
    switch (request.scope.resource, request.scope.subresource) {
    case (.pods, "resize"), (.services, ""), (.claims, ""), (.claims, "status"): return true
    // With a deadline the pod moves into the scope Terminating.
    case (.pods, ""):
      return object.at("spec", "activeDeadlineSeconds") != request.old?.at("spec", "activeDeadlineSeconds")
    default: return false
    }
  }
}
