package import KubeObject
package import KubeSchema

/// The roles and bindings that Tern's own components need beyond upstream's, in the format of `bootstrapTable`.
package enum TernPolicy {
  package typealias Objects = [(resource: GroupResource, object: JSONValue)]

  /// Every cluster has these. They grant rights only to identities of the control plane.
  ///
  /// The clouds' manifests overwrite the role and the binding `system:cloud-controller-manager`, so Tern's have other names.
  package static var controlPlane: Objects {
    BootstrapPolicy.objects(
      in: """
        B\ttern:kubelet-api-admin\tsystem:kubelet-api-admin\tU:kube-apiserver-kubelet-client
        C\ttern:device-taint-rule-reader
        r\tget,list,watch\tresource.k8s.io\tdevicetaintrules
        B\ttern:device-taint-rule-reader\ttern:device-taint-rule-reader\tU:system:kube-scheduler
        C\ttern:device-taint-eviction-controller
        r\tget,list,watch\tresource.k8s.io\tdevicetaintrules
        r\tpatch,update\tresource.k8s.io\tdevicetaintrules/status
        B\ttern:device-taint-eviction-controller\ttern:device-taint-eviction-controller\tS:kube-system/device-taint-eviction-controller
        C\ttern:cloud-controller-manager
        r\tdelete,get,list,patch,update,watch\t\tnodes
        r\tget,list,watch\t\tservices
        r\tpatch,update\t\tnodes/status,services/status
        r\tlist,watch\tdiscovery.k8s.io\tendpointslices
        r\tcreate,delete,list,watch\tnetworking.k8s.io\tipaddresses
        r\tcreate,patch,update\t,events.k8s.io\tevents
        r\tcreate\tauthentication.k8s.io\ttokenreviews
        r\tcreate\tauthorization.k8s.io\tsubjectaccessreviews
        r\tcreate\tcoordination.k8s.io\tleases
        r\tget,list,update,watch\tcoordination.k8s.io\tleases\tcloud-controller-manager,tern-cloud-controller-manager
        B\ttern:cloud-controller-manager\ttern:cloud-controller-manager\tU:system:cloud-controller-manager
        R\tkube-system\tsystem:controller:cluster-dns-controller
        r\tcreate\t\tservices
        r\tupdate\t\tservices/finalizers
        r\tcreate,delete,update\tdiscovery.k8s.io\tendpointslices
        b\tkube-system\tsystem:controller:cluster-dns-controller\tsystem:controller:cluster-dns-controller\tS:kube-system/cluster-dns-controller
        C\tsystem:controller:local-path-provisioner
        r\tcreate,delete,update\t\tpersistentvolumes
        r\tupdate\t\tpersistentvolumeclaims
        r\tcreate\tstorage.k8s.io\tstorageclasses
        B\tsystem:controller:local-path-provisioner\tsystem:controller:local-path-provisioner\tS:kube-system/local-path-provisioner
        R\tkube-system\tsystem:controller:local-path-provisioner
        r\tcreate,delete\t\tpods
        b\tkube-system\tsystem:controller:local-path-provisioner\tsystem:controller:local-path-provisioner\tS:kube-system/local-path-provisioner
        C\tsystem:controller:kubelet-serving-approver
        r\tupdate\tcertificates.k8s.io\tcertificatesigningrequests/approval
        r\tapprove\tcertificates.k8s.io\tsigners\tkubernetes.io/kubelet-serving
        r\tget\t\tendpoints\tkubernetes
        r\tlist\tcoordination.k8s.io\tleases
        B\tsystem:controller:kubelet-serving-approver\tsystem:controller:kubelet-serving-approver\tS:kube-system/kubelet-serving-approver
        C\tsystem:controller:storage-version-migrator-controller
        r\tcreate,list,patch\t*\t*
        r\tget\tapiextensions.k8s.io\tcustomresourcedefinitions
        r\tpatch\tapiextensions.k8s.io\tcustomresourcedefinitions/status
        r\tupdate\tstoragemigration.k8s.io\tstorageversionmigrations/status
        B\tsystem:controller:storage-version-migrator-controller\tsystem:controller:storage-version-migrator-controller\tS:kube-system/storage-version-migrator-controller
        """)
  }

  /// Every cluster has these too. Upstream adds them with its gates for the beta kinds of `certificates.k8s.io`.
  package static var certificates: Objects {
    BootstrapPolicy.objects(
      in: """
        C\tsystem:cluster-trust-bundle-discovery
        r\tget,list,watch\tcertificates.k8s.io\tclustertrustbundles
        B\tsystem:cluster-trust-bundle-discovery\tsystem:cluster-trust-bundle-discovery\tG:system:serviceaccounts
        C\tsystem:controller:podcertificaterequestcleaner
        r\tdelete,get,list,watch\tcertificates.k8s.io\tpodcertificaterequests
        B\tsystem:controller:podcertificaterequestcleaner\tsystem:controller:podcertificaterequestcleaner\tS:kube-system/podcertificaterequestcleaner
        """)
  }

  /// Lets the proxy, the DNS server and the network agent of a node use the node's identity, and its machine follow
  /// the API servers and CAs in cluster-info.
  package static var nodeComponents: Objects {
    BootstrapPolicy.objects(
      in: """
        B\ttern:node-proxier\tsystem:node-proxier\tG:system:nodes
        C\ttern:network-policy-enforcer
        r\tlist,watch\tnetworking.k8s.io\tnetworkpolicies
        r\tlist,watch\t\tnamespaces,pods/addresses
        B\ttern:network-policy-enforcer\ttern:network-policy-enforcer\tG:system:nodes
        R\tkube-system\ttern:dns-configuration-reader
        r\tget,list,watch\t\tconfigmaps\tkube-dns
        b\tkube-system\ttern:dns-configuration-reader\ttern:dns-configuration-reader\tG:system:nodes
        R\tkube-public\ttern:cluster-info-watcher
        r\tget,list,watch\t\tconfigmaps\tcluster-info
        b\tkube-public\ttern:cluster-info-watcher\ttern:cluster-info-watcher\tG:system:nodes
        """)
  }

  /// The group of the tokens of `tern token create`.
  package static let joiningGroup = "system:bootstrappers:tern:nodes"

  /// Lets anyone read cluster-info, a token's holder get a node's certificate, and a node renew its own.
  package static var joining: Objects {
    BootstrapPolicy.objects(
      in: """
        R\tkube-public\ttern:cluster-info-reader
        r\tget\t\tconfigmaps\tcluster-info
        b\tkube-public\ttern:cluster-info-reader\ttern:cluster-info-reader\tU:system:anonymous
        B\ttern:node-bootstrapper\tsystem:node-bootstrapper\tG:system:bootstrappers:tern:nodes
        B\ttern:node-autoapprove-bootstrap\tsystem:certificates.k8s.io:certificatesigningrequests:nodeclient\tG:system:bootstrappers:tern:nodes
        B\ttern:node-autoapprove-rotation\tsystem:certificates.k8s.io:certificatesigningrequests:selfnodeclient\tG:system:nodes
        """)
  }

  /// Adds the resource metrics to the roles view, edit and admin, under the name that metrics-server uses.
  package static var resourceMetrics: Objects {
    BootstrapPolicy.objects(
      in: """
        C\tsystem:aggregated-metrics-reader\tview
        r\tget,list,watch\tmetrics.k8s.io\tnodes,pods
        """)
  }
}
