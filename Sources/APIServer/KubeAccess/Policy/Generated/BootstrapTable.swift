// Made by scripts/generate-bootstrap-policy. Don't change by hand.

/// The roles and bindings that every cluster starts with; the script says how to read it.
let bootstrapTable: StaticString = #"""
  C	admin		admin
  C	cluster-admin
  r	*	*	*
  u	*	*
  C	edit	admin	edit
  C	system:aggregate-to-admin	admin
  r	create	authorization.k8s.io	localsubjectaccessreviews
  r	create,delete,deletecollection,get,list,patch,update,watch	rbac.authorization.k8s.io	rolebindings,roles
  C	system:aggregate-to-edit	edit
  r	get,list,watch		pods/attach,pods/exec,pods/portforward,pods/proxy,secrets,services/proxy
  r	impersonate		serviceaccounts
  r	create,delete,deletecollection,patch,update		pods,pods/attach,pods/exec,pods/portforward,pods/proxy
  r	create		pods/eviction
  r	create,delete,deletecollection,patch,update		configmaps,persistentvolumeclaims,replicationcontrollers,replicationcontrollers/scale,secrets,serviceaccounts,services,services/proxy
  r	create		serviceaccounts/token
  r	create,delete,deletecollection,patch,update	,events.k8s.io	events
  r	create,delete,deletecollection,patch,update	apps	daemonsets,deployments,deployments/rollback,deployments/scale,replicasets,replicasets/scale,statefulsets,statefulsets/scale
  r	create,delete,deletecollection,patch,update	autoscaling	horizontalpodautoscalers
  r	create,delete,deletecollection,patch,update	batch	cronjobs,jobs
  r	create,delete,deletecollection,patch,update	extensions	daemonsets,deployments,deployments/rollback,deployments/scale,ingresses,networkpolicies,replicasets,replicasets/scale,replicationcontrollers/scale
  r	create,delete,deletecollection,patch,update	policy	poddisruptionbudgets
  r	create,delete,deletecollection,patch,update	networking.k8s.io	ingresses,networkpolicies
  r	create,delete,deletecollection,get,list,patch,update,watch	coordination.k8s.io	leases
  r	create,delete,deletecollection,patch,update	resource.k8s.io	resourceclaims,resourceclaimtemplates
  C	system:aggregate-to-view	view
  r	get,list,watch		configmaps,endpoints,persistentvolumeclaims,persistentvolumeclaims/status,pods,replicationcontrollers,replicationcontrollers/scale,serviceaccounts,services,services/status
  r	get,list,watch		bindings,limitranges,namespaces/status,pods/log,pods/status,replicationcontrollers/status,resourcequotas,resourcequotas/status
  r	get,list,watch		namespaces
  r	get,list,watch	,events.k8s.io	events
  r	get,list,watch	discovery.k8s.io	endpointslices
  r	get,list,watch	apps	controllerrevisions,daemonsets,daemonsets/status,deployments,deployments/scale,deployments/status,replicasets,replicasets/scale,replicasets/status,statefulsets,statefulsets/scale,statefulsets/status
  r	get,list,watch	autoscaling	horizontalpodautoscalers,horizontalpodautoscalers/status
  r	get,list,watch	batch	cronjobs,cronjobs/status,jobs,jobs/status
  r	get,list,watch	extensions	daemonsets,daemonsets/status,deployments,deployments/scale,deployments/status,ingresses,ingresses/status,networkpolicies,replicasets,replicasets/scale,replicasets/status,replicationcontrollers/scale
  r	get,list,watch	policy	poddisruptionbudgets,poddisruptionbudgets/status
  r	get,list,watch	networking.k8s.io	ingresses,ingresses/status,networkpolicies
  r	get,list,watch	resource.k8s.io	resourceclaims,resourceclaims/status,resourceclaimtemplates
  C	system:auth-delegator
  r	create	authentication.k8s.io	tokenreviews
  r	create	authorization.k8s.io	subjectaccessreviews
  C	system:basic-user
  r	create	authorization.k8s.io	selfsubjectaccessreviews,selfsubjectrulesreviews
  r	create	authentication.k8s.io	selfsubjectreviews
  C	system:certificates.k8s.io:certificatesigningrequests:nodeclient
  r	create	certificates.k8s.io	certificatesigningrequests/nodeclient
  C	system:certificates.k8s.io:certificatesigningrequests:selfnodeclient
  r	create	certificates.k8s.io	certificatesigningrequests/selfnodeclient
  C	system:certificates.k8s.io:kube-apiserver-client-approver
  r	approve	certificates.k8s.io	signers	kubernetes.io/kube-apiserver-client
  C	system:certificates.k8s.io:kube-apiserver-client-kubelet-approver
  r	approve	certificates.k8s.io	signers	kubernetes.io/kube-apiserver-client-kubelet
  C	system:certificates.k8s.io:kubelet-serving-approver
  r	approve	certificates.k8s.io	signers	kubernetes.io/kubelet-serving
  C	system:certificates.k8s.io:legacy-unknown-approver
  r	approve	certificates.k8s.io	signers	kubernetes.io/legacy-unknown
  C	system:discovery
  u	get	/api,/api/*,/apis,/apis/*,/healthz,/livez,/openapi,/openapi/*,/readyz,/version,/version/
  C	system:heapster
  r	get,list,watch		events,namespaces,nodes,pods
  r	get,list,watch	extensions	deployments
  C	system:kube-aggregator
  r	get,list,watch		endpoints,services
  C	system:kube-controller-manager
  r	create,patch,update	,events.k8s.io	events
  r	create	coordination.k8s.io	leases
  r	get,update	coordination.k8s.io	leases	kube-controller-manager
  r	create		secrets,serviceaccounts
  r	delete		secrets
  r	get		configmaps,namespaces,secrets,serviceaccounts
  r	update		secrets,serviceaccounts
  r	create	authentication.k8s.io	tokenreviews
  r	create	authorization.k8s.io	subjectaccessreviews
  r	list,watch	*	*
  r	create		serviceaccounts/token
  C	system:kube-dns
  r	list,watch		endpoints,services
  C	system:kube-scheduler
  r	create,patch,update	,events.k8s.io	events
  r	create	coordination.k8s.io	leases
  r	get,list,update,watch	coordination.k8s.io	leases	kube-scheduler
  r	create,delete,deletecollection,get,list,patch,update,watch	coordination.k8s.io	leasecandidates
  r	get,list,watch		nodes
  r	delete,get,list,watch		pods
  r	create		bindings,pods/binding
  r	patch,update		pods/status
  r	get,list,watch		replicationcontrollers,services
  r	get,list,watch	apps,extensions	replicasets
  r	get,list,watch	apps	statefulsets
  r	get,list,watch	policy	poddisruptionbudgets
  r	get,list,watch		persistentvolumeclaims,persistentvolumes
  r	create	authentication.k8s.io	tokenreviews
  r	create	authorization.k8s.io	subjectaccessreviews
  r	get,list,watch	storage.k8s.io	csinodes
  r	get,list,watch	storage.k8s.io	volumeattachments
  r	get,list,watch		namespaces
  r	get,list,watch	storage.k8s.io	csidrivers
  r	get,list,watch	storage.k8s.io	csistoragecapacities
  r	get,list,watch	resource.k8s.io	deviceclasses
  r	get,list,patch,update,watch	resource.k8s.io	resourceclaims
  r	get,list,patch,update,watch	resource.k8s.io	resourceclaims/status
  r	update		pods/finalizers
  r	get,list,watch	resource.k8s.io	resourceslices
  r	create,delete	resource.k8s.io	resourceclaims
  r	patch,update	resource.k8s.io	resourceclaims/binding
  C	system:kubelet-api-admin
  r	get,list,watch		nodes
  r	proxy		nodes
  r	*		nodes/log,nodes/metrics,nodes/proxy,nodes/stats
  r	*		nodes/configz,nodes/healthz,nodes/pods
  C	system:monitoring
  u	get	/flagz,/healthz,/healthz/*,/livez,/livez/*,/metrics,/metrics/slis,/readyz,/readyz/*,/statusz
  r	get		nodes/metrics
  C	system:node
  r	create	authentication.k8s.io	tokenreviews
  r	create	authorization.k8s.io	localsubjectaccessreviews,subjectaccessreviews
  r	get,list,watch		services
  r	create,get,list,watch		nodes
  r	patch,update		nodes/status
  r	patch,update		nodes
  r	create,patch,update	,events.k8s.io	events
  r	get,list,watch		pods
  r	create,delete		pods
  r	patch,update		pods/status
  r	create		pods/eviction
  r	get,list,watch		configmaps,secrets
  r	get		persistentvolumeclaims,persistentvolumes
  r	get		endpoints
  r	create,get,list,watch	certificates.k8s.io	certificatesigningrequests
  r	create,delete,get,patch,update	coordination.k8s.io	leases
  r	get	storage.k8s.io	volumeattachments
  r	create		serviceaccounts/token
  r	get,patch,update		persistentvolumeclaims/status
  r	get,list,watch	storage.k8s.io	csidrivers
  r	create,delete,get,patch,update	storage.k8s.io	csinodes
  r	get,list,watch	node.k8s.io	runtimeclasses
  r	get	resource.k8s.io	resourceclaims
  r	deletecollection	resource.k8s.io	resourceslices
  r	get		serviceaccounts
  C	system:node-bootstrapper
  r	create,get,list,watch	certificates.k8s.io	certificatesigningrequests
  C	system:node-problem-detector
  r	get		nodes
  r	patch		nodes/status
  r	create,patch,update	,events.k8s.io	events
  C	system:node-proxier
  r	list,watch		endpoints,services
  r	get,list,watch		nodes
  r	create,patch,update	,events.k8s.io	events
  r	list,watch	networking.k8s.io	servicecidrs
  r	list,watch	discovery.k8s.io	endpointslices
  C	system:persistent-volume-provisioner
  r	create,delete,get,list,watch		persistentvolumes
  r	get,list,update,watch		persistentvolumeclaims
  r	get,list,watch	storage.k8s.io	storageclasses
  r	watch		events
  r	create,patch,update	,events.k8s.io	events
  C	system:public-info-viewer
  u	get	/healthz,/livez,/readyz,/version,/version/
  C	system:service-account-issuer-discovery
  u	get	/.well-known/openid-configuration,/.well-known/openid-configuration/,/openid/v1/jwks,/openid/v1/jwks/
  C	system:volume-scheduler
  r	get,list,patch,update,watch		persistentvolumes
  r	get,list,watch	storage.k8s.io	storageclasses
  r	get,list,patch,update,watch		persistentvolumeclaims
  C	view	edit	view
  B	cluster-admin	cluster-admin	G:system:masters
  B	system:basic-user	system:basic-user	G:system:authenticated
  B	system:discovery	system:discovery	G:system:authenticated
  B	system:kube-controller-manager	system:kube-controller-manager	U:system:kube-controller-manager
  B	system:kube-dns	system:kube-dns	S:kube-system/kube-dns
  B	system:kube-scheduler	system:kube-scheduler	U:system:kube-scheduler
  B	system:monitoring	system:monitoring	G:system:monitoring
  B	system:node	system:node
  B	system:node-proxier	system:node-proxier	U:system:kube-proxy
  B	system:public-info-viewer	system:public-info-viewer	G:system:authenticated	G:system:unauthenticated
  B	system:service-account-issuer-discovery	system:service-account-issuer-discovery	G:system:serviceaccounts
  B	system:volume-scheduler	system:volume-scheduler	U:system:kube-scheduler
  C	system:controller:attachdetach-controller
  r	list,watch		persistentvolumeclaims,persistentvolumes
  r	get,list,watch		nodes
  r	patch,update		nodes/status
  r	list,watch		pods
  r	create,patch,update	,events.k8s.io	events
  r	create,delete,get,list,watch	storage.k8s.io	volumeattachments
  r	get,list,watch	storage.k8s.io	csidrivers
  r	get,list,watch	storage.k8s.io	csinodes
  C	system:controller:certificate-controller
  r	delete,get,list,watch	certificates.k8s.io	certificatesigningrequests
  r	update	certificates.k8s.io	certificatesigningrequests/approval,certificatesigningrequests/status
  r	approve	certificates.k8s.io	signers	kubernetes.io/kube-apiserver-client-kubelet
  r	sign	certificates.k8s.io	signers	kubernetes.io/kube-apiserver-client,kubernetes.io/kube-apiserver-client-kubelet,kubernetes.io/kubelet-serving,kubernetes.io/legacy-unknown
  r	create	authorization.k8s.io	subjectaccessreviews
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:clusterrole-aggregation-controller
  r	escalate,get,list,patch,update,watch	rbac.authorization.k8s.io	clusterroles
  C	system:controller:cronjob-controller
  r	get,list,update,watch	batch	cronjobs
  r	create,delete,get,list,patch,update,watch	batch	jobs
  r	update	batch	cronjobs/status
  r	update	batch	cronjobs/finalizers
  r	delete,list,watch		pods
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:daemon-set-controller
  r	get,list,watch	apps,extensions	daemonsets
  r	update	apps,extensions	daemonsets/status
  r	update	apps,extensions	daemonsets/finalizers
  r	list,watch		nodes
  r	create,delete,list,patch,watch		pods
  r	create		pods/binding
  r	create,delete,get,list,patch,update,watch	apps	controllerrevisions
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:deployment-controller
  r	get,list,update,watch	apps,extensions	deployments
  r	update	apps,extensions	deployments/status
  r	update	apps,extensions	deployments/finalizers
  r	create,delete,get,list,patch,update,watch	apps,extensions	replicasets
  r	get,list,update,watch		pods
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:device-taint-eviction-controller
  r	delete,get,list,watch		pods
  r	patch,update		pods/status
  r	get,list,watch	resource.k8s.io	resourceclaims
  r	get,list,watch	resource.k8s.io	resourceslices
  r	get,list,watch	resource.k8s.io	deviceclasses
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:disruption-controller
  r	get,list,watch	apps,extensions	deployments
  r	get,list,watch	apps,extensions	replicasets
  r	get,list,watch		replicationcontrollers
  r	get,list,watch	policy	poddisruptionbudgets
  r	get,list,watch	apps	statefulsets
  r	update	policy	poddisruptionbudgets/status
  r	patch,update		pods/status
  r	get	*	*/scale
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:endpoint-controller
  r	get,list,watch		pods,services
  r	create,delete,get,list,update,watch		endpoints
  r	create		endpoints/restricted
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:endpointslice-controller
  r	get,list,watch		nodes,pods,services
  r	update		services/finalizers
  r	create,delete,get,list,update,watch	discovery.k8s.io	endpointslices
  r	create	discovery.k8s.io	endpointslices/restricted
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:endpointslicemirroring-controller
  r	get,list,watch		endpoints,services
  r	update		services/finalizers
  r	update		endpoints/finalizers
  r	create,delete,get,list,update,watch	discovery.k8s.io	endpointslices
  r	create	discovery.k8s.io	endpointslices/restricted
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:ephemeral-volume-controller
  r	get,list,watch		pods
  r	update		pods/finalizers
  r	create,get,list,watch		persistentvolumeclaims
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:expand-controller
  r	get,list,patch,update,watch		persistentvolumes
  r	patch,update		persistentvolumeclaims/status
  r	get,list,watch		persistentvolumeclaims
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:generic-garbage-collector
  r	delete,get,list,patch,update,watch	*	*
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:horizontal-pod-autoscaler
  r	get,list,watch	autoscaling	horizontalpodautoscalers
  r	update	autoscaling	horizontalpodautoscalers/status
  r	get,update	*	*/scale
  r	list,watch		pods
  r	list,watch	metrics.k8s.io	pods
  r	get,list,watch	custom.metrics.k8s.io	*
  r	get,list,watch	external.metrics.k8s.io	*
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:job-controller
  r	get,list,patch,update,watch	batch	jobs
  r	update	batch	jobs/status
  r	update	batch	jobs/finalizers
  r	create,delete,list,patch,watch		pods
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:legacy-service-account-token-cleaner
  r	get		configmaps	kube-apiserver-legacy-service-account-token-tracking
  r	delete,patch		secrets
  C	system:controller:namespace-controller
  r	delete,get,list,watch		namespaces
  r	update		namespaces/finalize,namespaces/status
  r	delete,deletecollection,get,list,watch	*	*
  C	system:controller:node-controller
  r	delete,get,list,patch,update,watch		nodes
  r	patch,update		nodes/status
  r	patch,update		pods/status
  r	delete,get,list,watch		pods
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:persistent-volume-binder
  r	create,delete,get,list,update,watch		persistentvolumes
  r	update		persistentvolumes/status
  r	get,list,update,watch		persistentvolumeclaims
  r	update		persistentvolumeclaims/status
  r	create,delete,get,list,watch		pods
  r	get,list,watch	storage.k8s.io	storageclasses
  r	list,watch		nodes
  r	create,patch,update	,events.k8s.io	events
  r	watch		events
  C	system:controller:pod-garbage-collector
  r	delete,list,watch		pods
  r	get,list,watch		nodes
  r	patch		pods/status
  C	system:controller:pv-protection-controller
  r	get,list,update,watch		persistentvolumes
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:pvc-protection-controller
  r	get,list,update,watch		persistentvolumeclaims
  r	update		persistentvolumeclaims/status
  r	get,list,watch		pods
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:replicaset-controller
  r	get,list,update,watch	apps,extensions	replicasets
  r	update	apps,extensions	replicasets/status
  r	update	apps,extensions	replicasets/finalizers
  r	create,delete,list,patch,watch		pods
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:replication-controller
  r	get,list,update,watch		replicationcontrollers
  r	update		replicationcontrollers/status
  r	update		replicationcontrollers/finalizers
  r	create,delete,list,patch,watch		pods
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:resource-claim-controller
  r	get,list,watch		pods
  r	update		pods/finalizers
  r	create,delete,get,list,watch	resource.k8s.io	resourceclaims
  r	patch,update	resource.k8s.io	resourceclaims,resourceclaims/status
  r	patch,update		pods/status
  r	create,patch,update	,events.k8s.io	events
  r	patch,update	resource.k8s.io	resourceclaims/binding
  C	system:controller:resourcequota-controller
  r	list,watch	*	*
  r	update		resourcequotas/status
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:root-ca-cert-publisher
  r	create,update		configmaps
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:route-controller
  r	list,watch		nodes
  r	patch		nodes/status
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:selinux-warning-controller
  r	create,patch,update	,events.k8s.io	events
  r	get,list,watch		persistentvolumes
  r	get,list,watch		persistentvolumeclaims
  r	get,list,watch		pods
  r	get,list,watch	storage.k8s.io	csidrivers
  C	system:controller:service-account-controller
  r	create		serviceaccounts
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:service-cidrs-controller
  r	get,list,patch,update,watch	networking.k8s.io	servicecidrs
  r	patch,update	networking.k8s.io	servicecidrs/finalizers
  r	patch,update	networking.k8s.io	servicecidrs/status
  r	get,list,watch	networking.k8s.io	ipaddresses
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:service-controller
  r	get,list,watch		services
  r	patch,update		services/status
  r	list,watch		nodes
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:statefulset-controller
  r	list,watch		pods
  r	get,list,watch	apps	statefulsets
  r	update	apps	statefulsets/status
  r	update	apps	statefulsets/finalizers
  r	create,delete,get,patch,update		pods
  r	create,delete,get,list,patch,update,watch	apps	controllerrevisions
  r	create,get,list,watch		persistentvolumeclaims
  r	delete,update		persistentvolumeclaims
  r	update		pods/finalizers
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:ttl-after-finished-controller
  r	delete,get,list,watch	batch	jobs
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:ttl-controller
  r	list,patch,update,watch		nodes
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:validatingadmissionpolicy-status-controller
  r	get,list,watch	admissionregistration.k8s.io	validatingadmissionpolicies
  r	get,patch,update	admissionregistration.k8s.io	validatingadmissionpolicies/status
  r	create,patch,update	,events.k8s.io	events
  C	system:controller:volumeattributesclass-protection-controller
  r	get,list,watch		persistentvolumeclaims
  r	get,list,watch		persistentvolumes
  r	get,list,update,watch	storage.k8s.io	volumeattributesclasses
  r	create,patch,update	,events.k8s.io	events
  B	system:controller:attachdetach-controller	system:controller:attachdetach-controller	S:kube-system/attachdetach-controller
  B	system:controller:certificate-controller	system:controller:certificate-controller	S:kube-system/certificate-controller
  B	system:controller:clusterrole-aggregation-controller	system:controller:clusterrole-aggregation-controller	S:kube-system/clusterrole-aggregation-controller
  B	system:controller:cronjob-controller	system:controller:cronjob-controller	S:kube-system/cronjob-controller
  B	system:controller:daemon-set-controller	system:controller:daemon-set-controller	S:kube-system/daemon-set-controller
  B	system:controller:deployment-controller	system:controller:deployment-controller	S:kube-system/deployment-controller
  B	system:controller:device-taint-eviction-controller	system:controller:device-taint-eviction-controller	S:kube-system/device-taint-eviction-controller
  B	system:controller:disruption-controller	system:controller:disruption-controller	S:kube-system/disruption-controller
  B	system:controller:endpoint-controller	system:controller:endpoint-controller	S:kube-system/endpoint-controller
  B	system:controller:endpointslice-controller	system:controller:endpointslice-controller	S:kube-system/endpointslice-controller
  B	system:controller:endpointslicemirroring-controller	system:controller:endpointslicemirroring-controller	S:kube-system/endpointslicemirroring-controller
  B	system:controller:ephemeral-volume-controller	system:controller:ephemeral-volume-controller	S:kube-system/ephemeral-volume-controller
  B	system:controller:expand-controller	system:controller:expand-controller	S:kube-system/expand-controller
  B	system:controller:generic-garbage-collector	system:controller:generic-garbage-collector	S:kube-system/generic-garbage-collector
  B	system:controller:horizontal-pod-autoscaler	system:controller:horizontal-pod-autoscaler	S:kube-system/horizontal-pod-autoscaler
  B	system:controller:job-controller	system:controller:job-controller	S:kube-system/job-controller
  B	system:controller:legacy-service-account-token-cleaner	system:controller:legacy-service-account-token-cleaner	S:kube-system/legacy-service-account-token-cleaner
  B	system:controller:namespace-controller	system:controller:namespace-controller	S:kube-system/namespace-controller
  B	system:controller:node-controller	system:controller:node-controller	S:kube-system/node-controller
  B	system:controller:persistent-volume-binder	system:controller:persistent-volume-binder	S:kube-system/persistent-volume-binder
  B	system:controller:pod-garbage-collector	system:controller:pod-garbage-collector	S:kube-system/pod-garbage-collector
  B	system:controller:pv-protection-controller	system:controller:pv-protection-controller	S:kube-system/pv-protection-controller
  B	system:controller:pvc-protection-controller	system:controller:pvc-protection-controller	S:kube-system/pvc-protection-controller
  B	system:controller:replicaset-controller	system:controller:replicaset-controller	S:kube-system/replicaset-controller
  B	system:controller:replication-controller	system:controller:replication-controller	S:kube-system/replication-controller
  B	system:controller:resource-claim-controller	system:controller:resource-claim-controller	S:kube-system/resource-claim-controller
  B	system:controller:resourcequota-controller	system:controller:resourcequota-controller	S:kube-system/resourcequota-controller
  B	system:controller:root-ca-cert-publisher	system:controller:root-ca-cert-publisher	S:kube-system/root-ca-cert-publisher
  B	system:controller:route-controller	system:controller:route-controller	S:kube-system/route-controller
  B	system:controller:selinux-warning-controller	system:controller:selinux-warning-controller	S:kube-system/selinux-warning-controller
  B	system:controller:service-account-controller	system:controller:service-account-controller	S:kube-system/service-account-controller
  B	system:controller:service-cidrs-controller	system:controller:service-cidrs-controller	S:kube-system/service-cidrs-controller
  B	system:controller:service-controller	system:controller:service-controller	S:kube-system/service-controller
  B	system:controller:statefulset-controller	system:controller:statefulset-controller	S:kube-system/statefulset-controller
  B	system:controller:ttl-after-finished-controller	system:controller:ttl-after-finished-controller	S:kube-system/ttl-after-finished-controller
  B	system:controller:ttl-controller	system:controller:ttl-controller	S:kube-system/ttl-controller
  B	system:controller:validatingadmissionpolicy-status-controller	system:controller:validatingadmissionpolicy-status-controller	S:kube-system/validatingadmissionpolicy-status-controller
  B	system:controller:volumeattributesclass-protection-controller	system:controller:volumeattributesclass-protection-controller	S:kube-system/volumeattributesclass-protection-controller
  R	kube-public	system:controller:bootstrap-signer
  r	get,list,watch		configmaps
  r	update		configmaps	cluster-info
  r	create,patch,update	,events.k8s.io	events
  R	kube-system	extension-apiserver-authentication-reader
  r	get,list,watch		configmaps	extension-apiserver-authentication
  R	kube-system	system::leader-locking-kube-controller-manager
  r	create,get,list,update,watch	coordination.k8s.io	leases
  r	create,get,list,update,watch	coordination.k8s.io	leasecandidates
  R	kube-system	system::leader-locking-kube-scheduler
  r	create,get,list,update,watch	coordination.k8s.io	leases
  r	create,get,list,update,watch	coordination.k8s.io	leasecandidates
  R	kube-system	system:controller:bootstrap-signer
  r	get,list,watch		secrets
  R	kube-system	system:controller:cloud-provider
  r	create,get,list,watch		configmaps
  R	kube-system	system:controller:token-cleaner
  r	delete,get,list,watch		secrets
  r	create,patch,update	,events.k8s.io	events
  b	kube-public	system:controller:bootstrap-signer	system:controller:bootstrap-signer	S:kube-system/bootstrap-signer
  b	kube-system	system::extension-apiserver-authentication-reader	extension-apiserver-authentication-reader	U:system:kube-controller-manager	U:system:kube-scheduler
  b	kube-system	system::leader-locking-kube-controller-manager	system::leader-locking-kube-controller-manager	U:system:kube-controller-manager	S:kube-system/kube-controller-manager	S:kube-system/leader-election-controller
  b	kube-system	system::leader-locking-kube-scheduler	system::leader-locking-kube-scheduler	U:system:kube-scheduler	S:kube-system/kube-scheduler
  b	kube-system	system:controller:bootstrap-signer	system:controller:bootstrap-signer	S:kube-system/bootstrap-signer
  b	kube-system	system:controller:cloud-provider	system:controller:cloud-provider	S:kube-system/cloud-provider
  b	kube-system	system:controller:token-cleaner	system:controller:token-cleaner	S:kube-system/token-cleaner
  """#
