import ArgumentParser
package import HostNetworking

extension NetworkMode: ExpressibleByArgument {
  package static let help = """
    How pods reach other nodes. auto: directly on a shared link, and otherwise through VXLAN. vxlan: always \
    through VXLAN. external: through another CNI plugin, which you install.
    """
}
