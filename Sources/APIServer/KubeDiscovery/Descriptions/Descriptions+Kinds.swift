extension Descriptions {
  /// Every kind that has a resource or is the body of a subresource.
  static let kinds = """
    admissionregistration MutatingAdmissionPolicy: Rewrites incoming objects with CEL, inside the API server.
        It has no effect until a binding names it.
    admissionregistration MutatingAdmissionPolicyBinding: Puts a MutatingAdmissionPolicy in force for some
        requests, and chooses its parameters.
    admissionregistration MutatingWebhookConfiguration: Registers HTTPS servers that get to edit or refuse an
        object before it is validated.
    admissionregistration ValidatingAdmissionPolicy: Tests incoming objects with CEL, inside the API server.
        It has no effect until a binding names it.
    admissionregistration ValidatingAdmissionPolicyBinding: Puts a ValidatingAdmissionPolicy in force for some
        requests, and says whether a violation is denied, warned of or audited.
    admissionregistration ValidatingWebhookConfiguration: Registers HTTPS servers that see a write in its
        final form and can refuse it.
    apiextensions CustomResourceDefinition: Adds a kind of your own, with its schema and versions. Deleting it
        deletes every object of that kind.
    apiregistration APIService: Says who serves one version of an API group: the API server itself, or an
        aggregated server behind a Service.
    apiserverinternal StorageVersion: A record of the versions in which API servers encode and decode a
        resource. Tern keeps no such records.
    apps ControllerRevision: One past or present pod template of a StatefulSet or DaemonSet, kept for rollouts
        and rollbacks.
    apps DaemonSet: Runs one copy of a pod on every suitable node, including nodes that join later.
    apps Deployment: Keeps interchangeable pods running, and replaces them step by step when their template
        changes.
    apps ReplicaSet: Keeps a fixed count of equal pods. A Deployment creates one for each of its revisions.
    apps StatefulSet: Runs numbered pods, each of which keeps its name and its volumes when it is replaced.
    authentication SelfSubjectReview: Asks who the server takes the caller to be, as `kubectl auth whoami`
        does. It is not stored.
    authentication TokenRequest: Obtains an expiring token of a ServiceAccount, as `kubectl create token`
        does. It is not stored.
    authentication TokenReview: Asks whether a bearer token is valid, and whose it is. It is not stored.
    authorization LocalSubjectAccessReview: A SubjectAccessReview within one namespace, so that a Role can
        permit the question.
    authorization SelfSubjectAccessReview: Asks whether the caller may do something, as `kubectl auth can-i`
        does. It is not stored.
    authorization SelfSubjectRulesReview: Asks what the caller may do in a namespace, as `kubectl auth can-i
        --list` does. The response can be incomplete.
    authorization SubjectAccessReview: Asks whether some user may do something. It is not stored.
    autoscaling HorizontalPodAutoscaler: Raises and lowers a workload's replicas to keep metrics near their
        targets. Tern supplies CPU and memory, and other metrics need an adapter.
    autoscaling Scale: A workload's replica count on its own, as `kubectl scale` and autoscalers read and
        write it.
    batch CronJob: Creates a Job at each time of a schedule.
    batch Job: Runs pods until enough of them have succeeded, and retries those that fail.
    certificates CertificateSigningRequest: Asks a signer for an X.509 certificate, which appears in the
        status after approval.
    certificates ClusterTrustBundle: Publishes CA certificates to the whole cluster. Pods mount them
        through a projected volume.
    certificates PodCertificateRequest: Asks a signer for a certificate that identifies one pod. Its
        kubelet makes the request for a projected volume.
    coordination Lease: A lock or heartbeat that its holder must keep renewing. Leader elections and kubelets
        use it.
    coordination LeaseCandidate: Offers an instance for a coordinated leader election. Tern stores it, but
        holds no such elections.
    core Binding: Assigns a pending pod to its node. Schedulers send it, and it is not stored.
    core ComponentStatus: Shows whether the store responds, under the name etcd-0. It is deprecated in favour
        of /readyz.
    core ConfigMap: Up to 1 MiB of settings that are not confidential, which pods read as files or environment
        variables.
      binaryData: Entries that are not text, in base64. A key cannot be both here and in data.
      data: Text entries. Keys are made of letters, digits, dashes, underscores and dots.
    core Endpoints: All addresses behind the Service of the same name. It is deprecated in favour of
        EndpointSlice.
    core Event: A short-lived note on something that happened to an object, as `kubectl describe` shows it.
    core LimitRange: Gives single containers, pods and claims in its namespace default, least and greatest
        amounts of resources.
    core Namespace: Groups objects for naming, permissions and quotas. Deleting it deletes everything inside.
    core Node: A machine that runs pods. Its kubelet registers it, and reports its capacity and health.
    core PersistentVolume: A piece of storage that outlives pods, and is bound to one PersistentVolumeClaim at
        a time.
    core PersistentVolumeClaim: Asks for storage of some size and class. Pods mount the claim, and get the
        PersistentVolume that is bound to it.
    core Pod: Containers that run together on one node, where they share an IP address and volumes. A pod
        never moves: its controller replaces it.
    core PodTemplate: Stores the blueprint of a pod for other programs to use. It starts nothing.
    core ReplicationController: Keeps a fixed count of equal pods. It is the forerunner of ReplicaSet, so
        prefer a Deployment.
    core ResourceQuota: Caps what a whole namespace may request, and how many objects it may have.
    core Secret: Up to 1 MiB of passwords, keys or tokens, which pods read as files or environment variables.
      data: The entries, in base64, which is no encryption.
      stringData: Entries in plain text. A write moves them into data, where they replace equal keys.
      type: What the entries are for, such as kubernetes.io/tls, which decides the required keys. The default
        is Opaque.
    core ConfigMap Secret:
      immutable: Freezes the entries for good. To change them, delete the object and create it again.
    core Service: Gives a changing set of pods one DNS name, and usually one address that spreads connections
        over the ready ones.
    core ServiceAccount: The identity under which pods call the API. Each namespace gets one named default.
    discovery EndpointSlice: Some of the addresses behind a Service, with their ports and readiness. Proxies
        and DNS follow it.
    events Event: A short-lived note on something that happened to an object. The core group shows the same
        Events with older field names.
    flowcontrol FlowSchema: Sorts API requests into a priority level, by who sends them and what they ask for.
    flowcontrol PriorityLevelConfiguration: Gives a class of API requests its share of each server's seats,
        and says whether the excess waits or is refused.
    networking IPAddress: Reserves the address that is its name for one owner, usually a Service.
    networking Ingress: Routes HTTP and HTTPS from outside to Services, by host and path. It needs an ingress
        controller, which `tern addon ingress` installs.
    networking IngressClass: Names an ingress controller, so that Ingresses can choose it.
    networking NetworkPolicy: Lists the connections that some pods may accept or open. Once a policy selects a
        pod for a direction, only what some policy lists gets through.
    networking ServiceCIDR: Address ranges from which Services get their cluster IPs.
    node RuntimeClass: Lets pods choose another handler of the container runtime, such as a stronger sandbox.
    policy Eviction: Asks to delete a pod, and is refused if a PodDisruptionBudget forbids that. `kubectl
        drain` sends it.
    policy PodDisruptionBudget: Limits how many pods of an application evictions may take down at once. It
        does not hold back deletions or failures.
    rbac ClusterRole: Permissions that belong to no namespace. A ClusterRoleBinding grants them everywhere,
        and a RoleBinding in one namespace.
    rbac ClusterRoleBinding: Grants a ClusterRole to users, groups or ServiceAccounts throughout the cluster.
    rbac Role: Permissions within one namespace, which a RoleBinding grants.
    rbac RoleBinding: Grants a Role or ClusterRole to users, groups or ServiceAccounts within its namespace.
    resource DeviceClass: A category of devices that ResourceClaims ask for by name, with its selectors and
        driver settings.
    resource DeviceTaintRule: Describes a taint for all devices that its selector matches.
    resource ResourceClaim: Asks for devices, such as GPUs, which all pods that name the claim share. Its
        status shows what was allocated.
    resource ResourceClaimTemplate: The blueprint from which each pod that names it gets a ResourceClaim of
        its own.
    resource ResourcePoolStatusRequest: Asks how many devices of a driver are free. Nothing in Tern responds
        to it.
    resource ResourceSlice: Devices that a driver offers, with their attributes and the nodes that reach them.
    scheduling PodGroup: Describes pods that belong together for scheduling. Tern's scheduler places each pod
        on its own.
    scheduling PriorityClass: Names a priority. Pods with a higher one are scheduled first, and may displace
        those with a lower one.
    scheduling Workload: Describes the PodGroups of an application. Tern's scheduler does not read it.
    storage CSIDriver: Says how to treat a CSI driver, for example whether its volumes must be attached before
        they are mounted.
    storage CSINode: The CSI drivers that have registered with one kubelet, with their topology keys and
        volume limits.
    storage CSIStorageCapacity: How much space a StorageClass has left for some nodes. A driver publishes it
        for the scheduler.
    storage StorageClass: A sort of storage that claims ask for by name, with the provisioner that creates its
        volumes.
    storage VolumeAttachment: Tells a CSI driver to attach one volume to one node. Deleting it detaches the
        volume.
    storage VolumeAttributesClass: Driver settings, such as throughput, to which a claim can switch while its
        volume exists.
    storagemigration StorageVersionMigration: Asks to rewrite all stored objects of a resource. They are
        then stored in the current version, and under the current encryption key.
    """
}
