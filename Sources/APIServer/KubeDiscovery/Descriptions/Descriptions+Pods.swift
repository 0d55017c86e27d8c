extension Descriptions {
  /// A pod's own fields, with its placement and its security contexts.
  static let pods = """
    core PodSpec:
      activeDeadlineSeconds: How long after its start the kubelet stops the pod and marks it Failed.
      affinity: Draws the pod to certain nodes or other pods, or keeps it away from them.
      automountServiceAccountToken: Set it to false to keep the API token out of the containers. It overrides
        the ServiceAccount's setting.
      containers: The pod's main programs, which run side by side. It needs at least one.
      dnsConfig: Additions to the /etc/resolv.conf that dnsPolicy yields.
      dnsPolicy: ClusterFirst, the default, resolves through the cluster's DNS, which with hostNetwork takes
        ClusterFirstWithHostNet. Default copies the node's resolvers, and None uses only dnsConfig.
      enableServiceLinks: Set it to false to omit variables such as WEB_SERVICE_HOST for the namespace's
        Services.
      ephemeralContainers: Containers that `kubectl debug` has added to the running pod. A manifest cannot
        have them.
      hostAliases: Further lines for /etc/hosts.
      hostIPC: Shares the node's shared memory, semaphores and message queues.
      hostNetwork: Gives the pod the node's interfaces and ports in place of an address of its own.
      hostPID: Lets the containers see all processes of the node.
      hostUsers: Set it to false for a user namespace, in which root has no privileges on the node. That needs
        containerd 2.0 or CRI-O.
      hostname: What the pod calls itself, by default its name.
      hostnameOverride: Replaces the host name that the containers see, and changes nothing in DNS.
      imagePullSecrets: Secrets of this namespace with logins for private registries.
      initContainers: They run one by one, each until it succeeds, before the main containers start. One with
        the restartPolicy Always keeps running as a sidecar.
      nodeName: The pod's node, which the scheduler fills in. Setting it yourself bypasses the scheduler.
      nodeSelector: Labels that a node must all have to get this pod.
      os: The operating system that the containers need.
      overhead: What the sandbox costs on top of the containers' requests. Admission copies it from the
        RuntimeClass.
      preemptionPolicy: Whether the pod may displace less important ones. Admission copies it from the
        PriorityClass.
      priority: The pod's rank in scheduling and eviction. Admission copies it from the PriorityClass.
      priorityClassName: The pod's PriorityClass. Without it, the one marked globalDefault applies, or else
        the priority 0.
      readinessGates: Further conditions, set by other controllers, that must be True before the pod is ready.
      resourceClaims: The claims for devices that the pod needs. A container gets them by listing them under
        resources.claims.
      resources: Requests and limits for the pod as a whole, which its containers share.
      restartPolicy: When an exited container starts again: Always, which is the default, OnFailure or Never.
        The pause grows with each restart.
      runtimeClassName: The RuntimeClass that runs the pod, in place of the runtime's usual handler.
      schedulerName: The scheduler, or its profile, that places the pod. The default is default-scheduler.
      schedulingGates: The pod gets no node until all of these are removed. None can be added later.
      schedulingGroup: Names a PodGroup. Tern's scheduler ignores it.
      securityContext: The users, groups and confinement of all containers. A container's own securityContext
        wins.
      serviceAccount: The former name of serviceAccountName.
      serviceAccountName: The identity under which the pod calls the API. Without it, that is the
        ServiceAccount default.
      setHostnameAsFQDN: Makes the kernel's host name the whole DNS name, which then has to fit in 64 bytes.
      shareProcessNamespace: Lets the pod's containers see and signal each other's processes.
      subdomain: A headless Service that selects the pod, under which it gets the DNS name HOSTNAME.SUBDOMAIN.
      terminationGracePeriodSeconds: How long preStop hooks and the shutdown may take before SIGKILL. The
        default is 30.
      tolerations: The taints in spite of which a node may get or keep this pod.
      topologySpreadConstraints: Keeps related pods evenly distributed over nodes, zones or other domains.
      volumes: The pod's storage. A container sees only what it lists under volumeMounts or volumeDevices.
    core PodDNSConfig:
      nameservers: Addresses of further resolvers. Only three count in all.
      options: Resolver options, which replace those of the same name.
      searches: Further domains in which short names are tried.
    core PodDNSConfigOption:
      name: The option, such as ndots.
      value: Its argument, if it takes one.
    core HostAlias:
      hostnames: The names that resolve to ip.
      ip: An IPv4 or IPv6 address.
    core PodOS:
      name: Either linux or windows. Tern's nodes run only linux.
    core PodReadinessGate:
      conditionType: The entry of status.conditions to wait for.
    core PodSchedulingGate:
      name: Identifies the gate to the controller that will remove it.
    core Toleration:
      effect: Tolerates only taints with this effect. Without it, any effect is tolerated.
      key: The taint's key. Leave it out, with Exists, to tolerate every key.
      operator: Equal, the default, compares the taint's value. Exists takes any value.
      tolerationSeconds: How long the pod may stay once a NoExecute taint appears. Without it, there is no
        limit.
      value: What Equal compares with.
    core Affinity:
      nodeAffinity: Chooses nodes by their labels.
      podAffinity: Places the pod near certain other pods.
      podAntiAffinity: Places the pod away from certain other pods.
    core NodeAffinity:
      preferredDuringSchedulingIgnoredDuringExecution: Preferences that raise a node's score, and exclude no
        node.
      requiredDuringSchedulingIgnoredDuringExecution: Only matching nodes can get the pod. It stays if their
        labels change later.
    core NodeSelector:
      nodeSelectorTerms: Alternatives, of which a node has to meet one.
    core NodeSelectorTerm:
      matchExpressions: Tests on the node's labels, all of which must hold.
      matchFields: Tests on the node's metadata.name, all of which must hold.
    core NodeSelectorRequirement:
      key: The label or field to test.
      operator: In and NotIn compare texts, and Gt and Lt integers. Exists and DoesNotExist look only at
        presence.
      values: What to compare with: any number of texts, or one integer.
    core PreferredSchedulingTerm:
      preference: The nodes to favour.
    core PreferredSchedulingTerm WeightedPodAffinityTerm:
      weight: How much this preference counts beside the others, from 1 to 100.
    core WeightedPodAffinityTerm:
      podAffinityTerm: Which pods are meant, and what counts as near them.
    core PodAffinity:
      preferredDuringSchedulingIgnoredDuringExecution: Favours nodes near the matching pods, and excludes no
        node.
      requiredDuringSchedulingIgnoredDuringExecution: The pod waits for a node near pods that meet all terms.
        It stays if they leave.
    core PodAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution: Favours nodes away from the matching pods, and excludes
        no node.
      requiredDuringSchedulingIgnoredDuringExecution: Excludes every node near a pod that any term matches.
        Running pods are not moved.
    core PodAffinityTerm:
      labelSelector: The other pods. Without it, the term matches none.
      mismatchLabelKeys: Counts only pods that differ from this one in these labels.
      namespaceSelector: Adds namespaces by their labels. With {} it adds all.
      namespaces: Where to look for the other pods. Without this and namespaceSelector, that is the pod's own
        namespace.
    core PodAffinityTerm TopologySpreadConstraint:
      matchLabelKeys: Counts only pods that agree with this one in these labels, such as pod-template-hash.
      topologyKey: A node label, such as kubernetes.io/hostname. Nodes that agree in it form one domain.
    core TopologySpreadConstraint:
      labelSelector: Which pods of this namespace are counted.
      maxSkew: How many more of these pods a domain may have than the emptiest one.
      minDomains: With fewer domains than this, the scheduler assumes an empty one, so each holds at most
        maxSkew pods.
      nodeAffinityPolicy: Honor, the default, counts only nodes that the pod's node affinity and nodeSelector
        allow. Ignore counts all.
      nodeTaintsPolicy: Honor counts only nodes whose taints the pod tolerates. Ignore, the default, counts
        all.
      whenUnsatisfiable: DoNotSchedule leaves the pod pending rather than exceed maxSkew. ScheduleAnyway only
        prefers emptier domains.
    core PodSecurityContext SecurityContext:
      appArmorProfile: Confines the processes with AppArmor, which the node must have.
      runAsGroup: The primary group ID of the processes, in place of the image's.
      runAsNonRoot: Refuses to start a container whose user is 0, or is known only by name.
      runAsUser: The user ID of the processes, in place of the image's.
      seLinuxOptions: The SELinux label of the processes. Without it, the runtime picks one.
      seccompProfile: Restricts which system calls the processes may make.
      windowsOptions: Settings for Windows, on which Tern does not run.
    core PodSecurityContext:
      fsGroup: A group that all processes join, and that is given the files of volumes other than hostPath,
        nfs and read-only claims.
      fsGroupChangePolicy: Always, the default, goes through all files at each mount. OnRootMismatch skips a
        volume whose top directory is right.
      seLinuxChangePolicy: Has no effect, because Tern's kubelet never labels a volume through mount options.
      supplementalGroups: Further group IDs for all processes.
      supplementalGroupsPolicy: Merge, the default, adds the user's groups from the image's /etc/group. Strict
        does not.
      sysctls: Kernel parameters for the pod's own namespaces. Unsafe ones must be in the kubelet's
        allowedUnsafeSysctls.
    core Sysctl:
      name: The parameter, such as net.ipv4.ip_local_port_range.
      value: What is written to it.
    core SecurityContext:
      allowPrivilegeEscalation: Set it to false so that setuid programs and file capabilities grant nothing.
      capabilities: Changes to the Linux capabilities that the runtime grants.
      privileged: Grants all capabilities and devices, and with them control of the node.
      procMount: Unmasked exposes the parts of /proc that Default hides. It needs hostUsers to be false.
      readOnlyRootFilesystem: Forbids writing to the image's files. Volumes stay writable.
    core Capabilities:
      add: Those to grant, without CAP_, such as NET_BIND_SERVICE.
      drop: Those to take away. ALL leaves only those under add.
    core SeccompProfile AppArmorProfile:
      type: RuntimeDefault takes the runtime's profile, Localhost one from the node, and Unconfined none.
    core SeccompProfile:
      localhostProfile: For Localhost, a file below seccomp/ in the kubelet's directory.
    core AppArmorProfile:
      localhostProfile: For Localhost, a profile that the node's kernel has loaded.
    core SELinuxOptions:
      level: The label's sensitivity and categories, such as s0:c1,c2. Pods that share a volume need the same.
      role: The label's role, such as system_r.
      type: The label's type, such as container_t.
      user: The label's user, such as system_u.
    """
}
