/// The paths of the files that identify this machine and its boot. Each has one line.
package enum HostIdentifierFile {
  package static let machineID = "/etc/machine-id"
  /// From the firmware or the hypervisor. Many machines lack it.
  package static let systemUUID = "/sys/class/dmi/id/product_uuid"
  package static let bootID = "/proc/sys/kernel/random/boot_id"
}
