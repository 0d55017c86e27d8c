import Testing

@testable import MachineCertificates

@Suite struct KubeconfigCopyTests {
  private func kubeconfig(ca: Character, certificate: Character, key: String = "ours", edited: Bool = true)
    -> [UInt8]
  {
    func data(_ letter: Character) -> String { String(repeating: letter, count: 400) }
    let text = """
      # The user's comment.
      clusters:
      \(edited ? "- {name: other, cluster: {certificate-authority-data: \(data("X"))}}" : "")
      - {name: tern, cluster: {certificate-authority-data: \(data(ca))}}
      users:
      \(edited ? "- {name: ann, user: {client-certificate-data: \(data("Y")), client-key-data: hers}}" : "")
      - {name: admin, user: {client-certificate-data: \(data(certificate)), client-key-data: \(key)}}
      contexts:
      - {name: a, context: {cluster: other, user: ann}}
      - {name: b, context: {cluster: tern, user: admin, namespace: web}}
      """
    return Array(text.utf8)
  }

  @Test func `a copy that was edited gets the new certificate and CA, and keeps the rest`() {
    let source = kubeconfig(ca: "C", certificate: "D", edited: false)

    let renewed = KubeconfigCopy.renewing(kubeconfig(ca: "A", certificate: "B"), from: source)

    #expect(renewed == kubeconfig(ca: "C", certificate: "D"))
    #expect(KubeconfigCopy.renewing(renewed ?? [], from: source) == nil)
  }

  @Test func `a file without the administrator's key gets nothing`() {
    let source = kubeconfig(ca: "C", certificate: "D", edited: false)

    for copy in [kubeconfig(ca: "A", certificate: "B", key: "guessed"), Array("[".utf8), []] {
      #expect(KubeconfigCopy.renewing(copy, from: source) == nil)
    }
  }
}
