package import KubeTypes

/// The in-tree volume plugins whose work CSI drivers have taken over (KEP-625).
package enum CSIMigration {
  private static let drivers = [
    "kubernetes.io/aws-ebs": "ebs.csi.aws.com",
    "kubernetes.io/azure-disk": "disk.csi.azure.com",
    "kubernetes.io/azure-file": "file.csi.azure.com",
    "kubernetes.io/cinder": "cinder.csi.openstack.org",
    "kubernetes.io/gce-pd": "pd.csi.storage.gke.io",
    "kubernetes.io/portworx-volume": "pxd.portworx.com",
    "kubernetes.io/vsphere-volume": "csi.vsphere.vmware.com",
  ]

  package static func driver(forPlugin plugin: String) -> String? { drivers[plugin] }

  /// Returns the name of the volume's in-tree plugin, if that is one of the migrated ones.
  package static func plugin(of volume: PersistentVolume) -> String? {
    let spec = volume.spec
    if spec.awsElasticBlockStore != nil { return "kubernetes.io/aws-ebs" }
    if spec.azureDisk != nil { return "kubernetes.io/azure-disk" }
    if spec.azureFile != nil { return "kubernetes.io/azure-file" }
    if spec.cinder != nil { return "kubernetes.io/cinder" }
    if spec.gcePersistentDisk != nil { return "kubernetes.io/gce-pd" }
    if spec.portworxVolume != nil { return "kubernetes.io/portworx-volume" }
    if spec.vsphereVolume != nil { return "kubernetes.io/vsphere-volume" }
    return nil
  }
}
