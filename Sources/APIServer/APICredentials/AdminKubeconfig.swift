internal import Bytes
internal import PKI

/// The text of `admin.conf` or of a component's kubeconfig, given the PEM files that it embeds.
struct AdminKubeconfig {
  var ca: [UInt8]
  var certificate: [UInt8]
  var key: [UInt8]
  var user = "kubernetes-admin"

  private static let certificateField = "client-certificate-data"

  /// Returns what the file should hold. A file in the exact form that Tern writes is generated again. Any
  /// other was written or edited by somebody else: only an older certificate for our key is renewed in it.
  func text(replacing present: String?, server: String?) -> String? {
    let encoded = [ca, certificate, key].map { Base64.encode($0) }
    guard let present else { return server.map { render(encoded, server: $0) } }
    let embedded = ["certificate-authority-data", Self.certificateField, "client-key-data"].map {
      Self.values(of: $0, in: present).first ?? ""
    }
    let presentServer = Self.values(of: "server", in: present).first ?? ""
    if present == render(embedded, server: presentServer) {
      return render(encoded, server: server ?? presentServer)
    }
    return Self.values(of: Self.certificateField, in: present).filter(isSuperseded).reduce(present) {
      $0.replacing($1, with: encoded[1])
    }
  }

  private func isSuperseded(_ encoded: String) -> Bool {
    guard let pem = Base64.decode(encoded.utf8), let old = try? Certificate.all(pem: pem).first,
      let new = try? Certificate.all(pem: certificate).first
    else { return false }
    return old.subjectPublicKeyInfo == new.subjectPublicKeyInfo && old.subject == new.subject
      && old.notAfter < new.notAfter
  }

  private static func values(of field: String, in text: String) -> [String] {
    // By bytes, which is many times as fast as by characters: each API server does this every ten seconds.
    Array(text.utf8).split { $0 == UInt8(ascii: "\n") || $0 == UInt8(ascii: "\r") }.compactMap { line in
      let words = line.split(separator: UInt8(ascii: " "))
      guard words.count == 2, words[0].elementsEqual((field + ":").utf8) else { return nil }
      return String(decoding: words[1], as: UTF8.self)
    }
  }

  /// `encoded` holds the CA, the certificate and the key in base64.
  private func render(_ encoded: [String], server: String) -> String {
    """
    apiVersion: v1
    kind: Config
    clusters:
    - name: tern
      cluster:
        certificate-authority-data: \(encoded[0])
        server: \(server)
    users:
    - name: \(user)
      user:
        client-certificate-data: \(encoded[1])
        client-key-data: \(encoded[2])
    contexts:
    - name: \(user)@tern
      context:
        cluster: tern
        user: \(user)
    current-context: \(user)@tern

    """
  }
}
