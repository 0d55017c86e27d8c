import ControllerRuntime
import CoreControllers
import PKI
import Testing

@Suite struct CoreControllerSetTests {
  @Test func `controllers that need a key, a certificate or a flag run only if they have it`() throws {
    var settings = CoreControllerSettings(caBundle: "pem", tokenSigningKey: try .generateP256())
    settings.setSigningAuthority(try .make(commonName: "ca", notBefore: 0, notAfter: 1))
    settings.approvesKubeletServingCertificates = true

    #expect(CoreControllerSet.all(settings).map(\.name).sorted() == CoreControllerSet.names)
    #expect(
      Set(CoreControllerSet.names).subtracting(CoreControllerSet.all().map(\.name)) == [
        "certificatesigningrequest-signing-controller", "kubelet-serving-approving-controller",
        "root-ca-certificate-publisher-controller",
        "serviceaccount-token-controller",
      ])
  }
}
