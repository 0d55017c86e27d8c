internal import Host
internal import PKI

/// The form in which kube-apiserver's metrics identify files, issuers and servers.
package func hashLabel(_ bytes: some Sequence<UInt8>) -> String {
  "sha256:" + Hex.encode(SHA256.hash(Array(bytes)))
}

package func serverLabel(_ serverID: String) -> String { "apiserver_id_hash=\"\(hashLabel(serverID.utf8))\"" }

package func unixSeconds() -> Double { Double(Clocks.realtimeNanoseconds() / 1_000_000_000) }
