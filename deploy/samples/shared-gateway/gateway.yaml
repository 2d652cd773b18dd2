# The pods that serve both APIs.
apiVersion: wso2.com/v1alpha1
kind: SharedGateway
metadata:
  name: petshop
spec:
  replicas: 2
