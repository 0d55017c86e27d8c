package import ControllerRuntime
package import PKI

/// What upstream's flags set for the core controllers.
package struct CoreControllerSettings: Sendable {
  /// The certificates in PEM with which pods verify the API servers (`--root-ca-file`). If it is empty, namespaces
  /// get no root CA ConfigMap.
  package var caBundle = ""
  /// `--service-account-private-key-file`. Without it, token Secrets are left alone.
  package var tokenSigningKey: PrivateKey?
  /// The authority of each signer that is enabled (`--cluster-signing-*-file`).
  package var signers: [CertificateSigner: CertificateAuthority] = [:]
  /// The longest validity of an issued certificate (`--cluster-signing-duration`).
  package var signingDuration = Duration.seconds(365 * 24 * 3600)
  /// Secret random bytes from which the serial numbers of certificates are derived.
  package var serialNumberSeed: [UInt8] = []
  /// Whether kubelets get serving certificates for their own names without an administrator's approval.
  package var approvesKubeletServingCertificates = false
  /// The time between the deletion of a namespace and that of its contents, in which every API server learns that
  /// nothing may be created there. Upstream waits five seconds, but these servers' caches lag by milliseconds.
  package var namespaceDelay = Duration.seconds(1)

  package init(caBundle: String = "", tokenSigningKey: PrivateKey? = nil) {
    self.caBundle = caBundle
    self.tokenSigningKey = tokenSigningKey
  }

  /// Uses one authority for all signers.
  package mutating func setSigningAuthority(_ authority: CertificateAuthority) {
    for signer in CertificateSigner.allCases { signers[signer] = authority }
  }
}

/// The controllers for namespaces, ownership, identity and stored versions.
package enum CoreControllerSet {
  /// The names of all of them, including those that the settings leave out.
  package static let names = [
    "certificatesigningrequest-approving-controller", "certificatesigningrequest-cleaner-controller",
    "certificatesigningrequest-signing-controller", "clusterrole-aggregation-controller",
    "garbage-collector-controller", "kubelet-serving-approving-controller",
    "namespace-controller", "podcertificaterequest-cleaner-controller",
    "root-ca-certificate-publisher-controller",
    "serviceaccount-controller", "serviceaccount-token-controller", "storage-version-migrator-controller",
  ]

  /// Those that an API server runs itself while no controller manager is active.
  package static func builtIn(_ settings: CoreControllerSettings) -> [any Reconciler] {
    var controllers: [any Reconciler] = [
      NamespaceController(delay: settings.namespaceDelay), ServiceAccountController(), GarbageCollector(),
      ClusterRoleController(),
    ]
    if !settings.caBundle.isEmpty { controllers.append(RootCAPublisher(caBundle: settings.caBundle)) }
    if let key = settings.tokenSigningKey {
      controllers.append(TokenSecretController(signingKey: key, caBundle: settings.caBundle))
    }
    return controllers
  }

  package static func all(_ settings: CoreControllerSettings = CoreControllerSettings()) -> [any Reconciler] {
    var controllers = builtIn(settings)
    controllers.append(CertificateApprover())
    controllers.append(CertificateCleaner())
    controllers.append(PodCertificateCleaner())
    controllers.append(StorageVersionMigrator())
    if settings.approvesKubeletServingCertificates { controllers.append(KubeletServingApprover()) }
    if !settings.signers.isEmpty {
      controllers.append(
        CertificateSigningController(
          authorities: settings.signers, maxValidity: settings.signingDuration.components.seconds,
          serialNumberSeed: settings.serialNumberSeed))
    }
    return controllers
  }
}
