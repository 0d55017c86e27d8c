internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes
internal import PKI

/// Deletes a CertificateSigningRequest an hour after it was settled, after a day without progress, or when its
/// certificate has expired.
struct CertificateCleaner: Reconciler {
  private static let hour: Int64 = 3600
  private static let day: Int64 = 24 * hour

  let name = "certificatesigningrequest-cleaner-controller"
  let serviceAccount = "certificate-controller"
  let queueName = "certificate_cleaner"

  func register(_ watches: inout Watches) { watches.reconcileSigningRequests() }

  func reconcile(_ key: ObjectKey, in context: ReconcileContext) -> Plan {
    var plan = Plan()
    guard let csr = context.cache.signingRequest(queuedAs: key), !csr.isDeleting,
      let deadline = Self.deadline(of: csr)
    else { return plan }
    if context.now.seconds > deadline {
      plan.send(.delete(csr, ifUnchanged: true))
    } else {
      // Timers follow the monotonic clock, so the wall clock is read again at least once an hour.
      plan.requeue(after: .seconds(min(deadline - context.now.seconds + 1, Self.hour)))
    }
    return plan
  }

  /// In seconds since 1970.
  private static func deadline(of csr: CertificateSigningRequest) -> Int64? {
    func time(of type: CertificateSigningRequest.ConditionType, plus seconds: Int64) -> Int64? {
      csr.condition(type)?.lastUpdateTime.map { $0.seconds + seconds }
    }
    var deadlines = [
      time(of: .denied, plus: hour), time(of: .failed, plus: hour),
      time(of: .approved, plus: csr.isIssued ? hour : day),
    ]
    if csr.status.conditions.isEmpty {
      deadlines.append(csr.metadata.creationTimestamp.map { $0.seconds + day })
    }
    if csr.condition(.approved) != nil {
      deadlines.append((try? Certificate.all(pem: csr.status.certificate.bytes))?.first?.notAfter)
    }
    return deadlines.compactMap(\.self).min()
  }
}
