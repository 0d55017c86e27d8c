/// Where the ConfigMap `kube-public/cluster-info` tells the nodes whether to encrypt pod traffic.
package enum PodEncryptionKey {
  package static let name = "tern.dev.pod-encryption"
}
