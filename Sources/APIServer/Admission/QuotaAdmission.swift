internal import Catalog
internal import KubeAccess
internal import KubeHelpers
internal import KubeObject
internal import KubeSchema
internal import KubeTypes
internal import Quotas

/// The plugin ResourceQuota: charges a write to the quotas of its namespace, or refuses it.
///
/// The cache says which quotas there are, so a write that concerns none reads nothing from the store.
struct QuotaAdmission: Sendable {
  private static let deviceClasses = GroupResource(group: "resource.k8s.io", resource: "deviceclasses")

  private let reader: any ObjectReader
  private let authorizer: any Authorizer
  private let ledger: QuotaLedger

  init(reader: any ObjectReader, store: any QuotaStore, authorizer: any Authorizer) {
    self.authorizer = authorizer
    self.reader = reader
    ledger = QuotaLedger(reader: reader, store: store)
  }

  /// For a request that `canIncreaseUsage`.
  func validate(_ object: JSONValue, _ request: AdmissionRequest) async throws(APIStatus) {
    let scope = request.scope
    let quotas = try await reader.objects(.quotas, namespace: scope.namespace).map { ResourceQuota($0) }
    guard !quotas.isEmpty else { return }
    var charging = ClaimCharging()
    if scope.resource == .resourceClaims,
      quotas.contains(where: { $0.status.hard.keys.contains(where: QuotaSource.limitsExtendedResource) })
    {
      charging = try await self.charging(of: ResourceClaim(object), request)
    }
    guard
      let charge = QuotaCharge(
        of: scope.resource, new: object, old: request.old, mayExceed: scope.subresource == "status",
        charging: charging)
    else { return }
    let names = quotas.filter(charge.concerns).map(\.name)
    guard !names.isEmpty else { return }
    let entry = QuotaLedger.Entry(charge: charge, quotas: names, isDryRun: request.isDryRun)
    if let refusal = try await ledger.post(entry, in: scope.namespace).get() {
      throw request.forbidden(object, refusal.message)
    }
  }

  /// Upstream believes any claim that names a pod as its owner. Here only a user who may allocate devices is believed,
  /// because otherwise many claims that are created at once would all pass as the pod's only one.
  private func charging(of claim: ResourceClaim, _ request: AdmissionRequest) async throws(APIStatus)
    -> ClaimCharging
  {
    let classes = try await reader.objects(Self.deviceClasses, namespace: "")
    var charging = ClaimCharging(classes: classes.map { DeviceClass($0) })
    guard let name = claim.extendedOwner?.name else { return charging }
    var question = request.attributes
    (question.verb, question.subresource, question.namespace, question.name) = ("update", "binding", "", "")
    guard case .allow = try await authorizer.authorize(question),
      let pod = try await reader.object(
        .pods, namespace: request.scope.namespace, name: name, isNewest: true),
      Pod(pod).controls(claim), Pod(pod).spec.nodeName.isEmpty
    else { return charging }
    charging.pod = Pod(pod)
    return charging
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
