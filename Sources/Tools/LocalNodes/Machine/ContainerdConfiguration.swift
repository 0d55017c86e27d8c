import Images
import KubeObject

/// The config.toml of a node's containerd.
struct ContainerdConfiguration {
  static let socket = "/run/containerd/containerd.sock"

  var cniDirectory: String
  var snapshotter: String
  var canLowerOOMScores = false

  /// Version 2 of the format serves containerd 1 and 2.
  var text: String {
    // A JSON string is also a TOML string.
    let plugins = String(decoding: JSONValue.string(cniDirectory).encoded(), as: UTF8.self)
    let unused = ["aufs", "btrfs", "devmapper", "zfs"].map { "\"io.containerd.snapshotter.v1.\($0)\"" }
    return """
      version = 2
      disabled_plugins = [\(unused.joined(separator: ", "))]
      [plugins."io.containerd.internal.v1.opt"]
        # The default is under /opt, which the nodes share.
        path = "/var/lib/containerd-opt"
      [plugins."io.containerd.grpc.v1.cri"]
        sandbox_image = "\(BuiltInImages.pause)"
        # Without CAP_SYS_RESOURCE, a negative score would fail every sandbox.
        restrict_oom_score_adj = \(!canLowerOOMScores)
        # containerd 1 ignores the CDI devices of device plugins without it.
        enable_cdi = true
      [plugins."io.containerd.grpc.v1.cri".containerd]
        snapshotter = "\(snapshotter)"
      [plugins."io.containerd.grpc.v1.cri".cni]
        bin_dir = \(plugins)
        conf_dir = "/etc/cni/net.d"
      [plugins."io.containerd.grpc.v1.cri".registry]
        config_path = "/etc/containerd/certs.d"

      """ + unpacking
  }

  /// containerd 2 imports images through its transfer service, which by default unpacks only for overlayfs.
  private var unpacking: String {
    guard snapshotter != "overlayfs" else { return "" }
    return """
      [[plugins."io.containerd.transfer.v1.local".unpack_config]]
        platform = "linux"
        snapshotter = "\(snapshotter)"

      """
  }
}
