module konsul.io/sdk/go

go 1.27.0
