extension Descriptions {
  /// The fields of mounts, volumes and PersistentVolumeClaims.
  static let volumes = """
    core VolumeMount VolumeDevice:
      name: One of the pod's volumes.
    core VolumeDevice:
      devicePath: Where the device file appears, such as /dev/data.
    core VolumeMount:
      mountPath: Where the volume appears. It hides what the image has there.
      mountPropagation: HostToContainer shows mounts that the node later makes below the volume. Bidirectional
        also passes a privileged container's mounts back. The default is None.
      readOnly: Keeps this container from writing to the volume.
      recursiveReadOnly: Extends readOnly to mounts below the volume. Enabled insists on that, IfPossible
        tries, and Disabled is the default.
      subPath: Mounts only this file or directory of the volume. A running container then sees no updates of a
        ConfigMap or Secret.
      subPathExpr: A subPath in which $(NAME) stands for a variable of the container.
    core Volume:
      name: What volumeMounts and volumeDevices call this volume.
      csi: A volume that a CSI driver makes for this pod alone, without a claim.
      emptyDir: Scratch space that survives restarts of containers, and is deleted with the pod.
      ephemeral: A PersistentVolumeClaim that is created for this pod, and deleted with it.
      hostPath: A file or directory of the node. Access to it can amount to control of the node.
      image: The files of an OCI image, read-only. It needs containerd 2.1 or CRI-O.
      nfs: A directory of an NFS server. The node needs mount.nfs.
      persistentVolumeClaim: The storage of an existing claim, which outlives the pod.
      projected: Files from several sources in one directory.
      awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk glusterfs
        iscsi photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume: Tern's kubelet
        does not start a pod with this type. Use a CSI driver.
      gitRepo: Tern's kubelet does not start a pod with this type. Let an init container clone into an
        emptyDir.
    core Volume VolumeProjection:
      configMap: A ConfigMap's entries as read-only files, which follow its changes.
      downwardAPI: Facts about the pod, such as its labels, as read-only files.
      secret: A Secret's entries as read-only files in memory, which follow its changes.
    core VolumeProjection:
      clusterTrustBundle: The CA certificates of ClusterTrustBundles as one file, which follows their changes.
      podCertificate: A private key and a signer's certificate for it. The kubelet renews both.
      serviceAccountToken: A token of the pod's ServiceAccount. The kubelet renews it, so read the file again
        from time to time.
    core ConfigMapVolumeSource SecretVolumeSource DownwardAPIVolumeSource ProjectedVolumeSource:
      defaultMode: The files' permissions. The default is 0644, which JSON writes as 420.
    core ConfigMapVolumeSource SecretVolumeSource ConfigMapProjection SecretProjection:
      items: Picks entries and names their files. Without it, each key becomes a file.
    core DownwardAPIVolumeSource DownwardAPIProjection:
      items: The files, each with the fact that it holds.
    core SecretVolumeSource:
      secretName: The Secret, which must share the pod's namespace.
    core KeyToPath DownwardAPIVolumeFile:
      mode: This file's permissions, in place of defaultMode.
    core KeyToPath DownwardAPIVolumeFile ServiceAccountTokenProjection:
      path: The file to create, from the top of the volume.
    core ProjectedVolumeSource:
      sources: Where the files come from. Each entry has one source.
    core ServiceAccountTokenProjection:
      audience: Who is meant to accept the token, by default the API server.
      expirationSeconds: The token's lifetime: at least 600, and by default 3600.
    core EmptyDirVolumeSource:
      medium: Memory makes it a tmpfs, whose files count as the pod's memory, and HugePages uses the pod's
        huge pages. By default it is on the node's disk.
      sizeLimit: On disk, a pod that exceeds it is evicted. In memory, further writes fail.
    core HostPathVolumeSource:
      path: An absolute path on the node.
      type: What must be there before the pod starts. DirectoryOrCreate and FileOrCreate make it if it is
        missing.
    core ImageVolumeSource:
      pullPolicy: When the registry is asked, as with a container's imagePullPolicy.
      reference: The image, named like a container's.
    core NFSVolumeSource:
      path: The exported directory.
      server: The server's address, or a name that the node can resolve.
    core NFSVolumeSource CSIVolumeSource PersistentVolumeClaimVolumeSource:
      readOnly: Keeps all of the pod's containers from writing to the volume.
    core CSIVolumeSource:
      driver: A CSIDriver that allows the mode Ephemeral.
      fsType: The file system to ask the driver for, such as ext4.
      nodePublishSecretRef: A Secret whose entries the driver gets when it mounts the volume.
      volumeAttributes: Settings that only the driver interprets.
    core PersistentVolumeClaimVolumeSource:
      claimName: The claim, which must share the pod's namespace.
    core EphemeralVolumeSource:
      volumeClaimTemplate: The blueprint of the claim, which is named POD-VOLUME.
    core PersistentVolumeClaimTemplate:
      metadata: The labels and annotations that the claim gets.
      spec: The storage that the claim asks for.
    core PersistentVolumeClaimSpec:
      accessModes: Who can mount the volume at once: one node with ReadWriteOnce, one pod with
        ReadWriteOncePod, and many nodes with ReadWriteMany or ReadOnlyMany.
      dataSource: A VolumeSnapshot or another claim whose data the new volume starts with, if its driver can
        do that.
      dataSourceRef: Like dataSource, but also for custom kinds that a volume populator handles.
      resources: The size of the volume.
      selector: Binds only to an existing PersistentVolume with matching labels.
      storageClassName: The StorageClass. Leave it out for the cluster's default, or give "" for an existing
        volume without a class.
      volumeAttributesClassName: The VolumeAttributesClass whose settings the driver applies. It can be
        changed once the claim is bound.
      volumeMode: Filesystem, the default, is mounted as a directory. Block appears as a raw device.
      volumeName: The bound PersistentVolume. Set it yourself to ask for a particular one.
    core VolumeResourceRequirements:
      limits: An upper bound for provisioners that read it. Binding ignores it.
      requests: The least size, under the key storage. Raising it expands the volume if the class allows that.
        The class local-path does not enforce it.
    """
}
